// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ChangeAnswers.Promotion;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.Leaders.Leader;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.PortBlock;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.harness.cluster.RestartableNodes;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.VerificationResult;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.protocol.Permission;
import io.trijet.tools.Main;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.cluster.RollingRestart;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.exception.MQClientException;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import tools.jackson.databind.JsonNode;

/// A `TemporaryCluster` as tests use it: nodes by their names, waits that fail the test, and the proof in the end.
/// Its nodes' logs are kept in `target/node-logs`, by test, time and port.
public final class TestCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(90);

    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(20);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("MMdd-HHmmss.SSS", Locale.ROOT);
    private static final Pattern LINGERING = Pattern.compile("node (drain|remove|replace)\\b.*");
    private static final Queue<PortBlock> CLAIMED = new ConcurrentLinkedQueue<>();

    private final TemporaryCluster cluster;
    private final Optional<PortPlan> spare;
    private final RouteRefresh refresh;

    TestCluster(TemporaryCluster cluster, Optional<PortPlan> spare, RouteRefresh refresh) throws IOException {
        this.cluster = cluster;
        this.spare = spare;
        this.refresh = refresh;
        var time = TIME.format(LocalDateTime.now(ZoneId.systemDefault()));
        // No two clusters have the same port at the same time.
        cluster.keepLogsIn(Path.of(
                "target",
                "node-logs",
                callingTest() + "-" + time + "-" + node("n0").shards().getFirst()));
        if (spare.isPresent()) for (var node : plan().nodes()) writeGroupPorts(node);
    }

    /// The cluster that users get: three nodes with three broker names.
    public static ClusterSetup raft() {
        return of(ClusterMode.RAFT, 3);
    }

    public static ClusterSetup of(ClusterMode mode, int nodes) {
        return new ClusterSetup(mode, nodes);
    }

    /// The first port of a block that this process keeps to its end.
    public static int freeBlock() throws ClusterException {
        var block = PortBlock.claim();
        CLAIMED.add(block);
        return block.first();
    }

    public ClusterPlan plan() {
        return cluster.plan();
    }

    public NodePlan node(String name) {
        return plan().node(name).orElseThrow();
    }

    public String namesrv() {
        return plan().namesrvAddresses();
    }

    // ---- Clients and commands

    public void createTopic(String topic, int queues) throws Failure {
        Connections.admin(namesrv()).createTopic(topic, queues, Permission.READ_WRITE);
    }

    /// Sends without a break, with a patient client that knows these nodes' name servers; without any, those of
    /// all.
    public SendingApplication send(String topic, SendingApplication.Pace pace, NodePlan... nodes)
            throws MQClientException {
        var known = Stream.of(nodes).map(NodePlan::namesrvAddress).collect(Collectors.joining(";"));
        return new Clients(known.isEmpty() ? namesrv() : known)
                .refreshing(refresh)
                .send(topic, pace);
    }

    /// Runs `trijet ARGUMENTS` for this cluster. Returns the exit code, a space, and the output.
    public String trijet(String... arguments) throws IOException, InterruptedException {
        return Programs.run(Programs.line("tools", completed(arguments)));
    }

    /// Like `trijet`, but in this process, which saves the start of a JVM. The command must not read standard
    /// input.
    public String trijetHere(String... arguments) {
        return Programs.runHere(Main.class, completed(arguments)).replaceFirst("\n", " ");
    }

    private String[] completed(String... arguments) {
        var line = new ArrayList<>(List.of(arguments));
        boolean lingers = LINGERING.matcher(String.join(" ", line)).matches();
        if (lingers && refresh != RouteRefresh.DEFAULT && !line.contains("--linger"))
            line.addAll(List.of("--linger", refresh.linger().toSeconds() + "s"));
        line.addAll(List.of("--node-urls", plan().nodeUrls()));
        return line.toArray(String[]::new);
    }

    /// A node as `trijet node add` wants it.
    public String at(String name) {
        return name + "@" + node(name).memberAddress();
    }

    // ---- What is done to nodes

    public NodeProcess process(String name) {
        return cluster.process(node(name));
    }

    /// The latest process of each node that was started, alive or not.
    public Collection<NodeProcess> processes() {
        return cluster.processes().all();
    }

    public void launch(String name) throws ClusterException, InterruptedException {
        cluster.restart(node(name));
    }

    public void awaitReady(String name) throws ClusterException, InterruptedException {
        cluster.awaitReady(node(name));
    }

    public void startAndAwait(String name) throws ClusterException, InterruptedException {
        launch(name);
        awaitReady(name);
    }

    public void kill(String name) throws InterruptedException {
        process(name).kill();
    }

    /// Kills the leader of a broker name, waits for the next one, and returns the dead node.
    public NodePlan killLeader(String group) throws InterruptedException {
        var old = leader(group);
        kill(old.node().name());
        awaitLeaderAfter(group, old);
        return old.node();
    }

    /// Kills the node, and formats a new disk for it.
    public void wipe(String name) throws ClusterException, InterruptedException {
        cluster.loseDisk(node(name));
    }

    public void restartAll() throws ClusterException, InterruptedException {
        new RollingRestart<>(new RestartableNodes(cluster), refresh.linger(), _ -> {}).run();
    }

    public Promotion promote(String name, boolean acceptDataLoss) throws Exception {
        return cluster.http().promote(node(name), plan().firstBrokerName(), acceptDataLoss, ANSWERS_WITHIN);
    }

    /// Everyone is running, in sync and known to all, and the leaders are spread, whatever was done to them.
    public void bringBack() throws ClusterException, InterruptedException {
        cluster.bringBack();
        // After a start one node may lead all: its death would fail a client's sends until the next route poll.
        for (var group : plan().brokerNames()) plan().preferred(group).ifPresent(node -> awaitLedBy(group, node));
        for (var node : plan().nodes()) awaitAllKnownTo(node.name());
    }

    private void awaitLedBy(String group, String preferred) {
        await(group + " to be led by " + preferred).until(() -> {
            var leader = leader(group).node();
            if (leader.name().equals(preferred)) return true;
            cluster.http().transfer(leader, group, preferred, ANSWERS_WITHIN);
            return false;
        });
    }

    /// Its routes name a leader and all members, and the leader waits for a replica where the mode has one.
    private void awaitAllKnownTo(String name) {
        await("the leader and the others to be known to " + name)
                .until(() -> replications(name).stream().allMatch(shard -> {
                    boolean waits = shard.acknowledgement().equals("WHEN_SAFE");
                    boolean hears = shard.replicas().stream()
                            .noneMatch(row -> row.state().equals("DOWN"));
                    return shard.leader().isPresent() && (waits || !shard.leads()) && hears;
                }));
    }

    // ---- More nodes and broker names

    /// Prepares more nodes, `n3` and so on, as `docs/scaling.md` says. Their disks are formatted; nothing is
    /// started, and what runs does not know them yet. `configuration`: lines that their files have besides.
    public List<String> add(int count, String... configuration) throws Exception {
        var first = plan().nodes().getFirst();
        var common = Files.readString(first.configFile());
        var added = cluster.extend(count);
        for (var node : added) {
            Files.writeString(
                    node.configFile(),
                    ownLines(common, first, node) + "member-address = " + node.memberAddress() + "\n"
                            + String.join("\n", configuration) + "\n");
            writeGroupPorts(node);
            wipe(node.name());
        }
        return added.stream().map(NodePlan::name).toList();
    }

    private static String ownLines(String common, NodePlan from, NodePlan node) {
        return common.replace("node = " + from.name() + "\n", "node = " + node.name() + "\n")
                .replace(from.data().toString(), node.data().toString())
                .replace("broker-listen = " + from.brokerAddress(), "broker-listen = " + node.brokerAddress())
                .replace("member-listen = " + from.memberAddress(), "member-listen = " + node.memberAddress())
                .replace("namesrv-listen = " + from.namesrvAddress(), "namesrv-listen = " + node.namesrvAddress())
                .replace("grpc-listen = " + from.grpcAddress(), "grpc-listen = " + node.grpcAddress())
                .replace("http-listen = " + from.httpAddress(), "http-listen = " + node.httpAddress());
    }

    /// Where clients reach the broker names that the cluster gets later on this node.
    public List<Integer> sparePorts(String name) {
        int number = plan().nodes().indexOf(node(name));
        return spare.map(ports -> ports.shards(number, ClusterShape.SHARDS_OF_ANY_SIZE))
                .orElse(List.of());
    }

    private void writeGroupPorts(NodePlan node) throws IOException {
        var ports = Stream.concat(node.shards().stream().skip(1), sparePorts(node.name()).stream())
                .map(String::valueOf);
        var line = "group-ports = " + ports.collect(Collectors.joining(","));
        Files.writeString(
                node.configFile(), Files.readString(node.configFile()).replaceAll("(?m)^group-ports = .*", line));
    }

    // ---- What nodes say

    /// `GET path` at one node.
    public JsonNode get(String name, String path) throws Exception {
        return cluster.http().get(node(name), path, ANSWERS_WITHIN);
    }

    /// Of each broker name, as a node has it.
    public List<ShardReport> replications(String name) throws IOException, InterruptedException {
        // A busy node can miss the short time-out of a single request.
        return Polling.poll(
                        ANSWERS_WITHIN,
                        POLL,
                        () -> cluster.replication(node(name)),
                        report -> report.isPresent() || process(name).state() != NodeProcess.State.RUNNING)
                .orElseThrow(() -> new IOException(name + " is not responding"))
                .shards();
    }

    /// The same of the first broker name.
    public ShardReport replication(String name) throws IOException, InterruptedException {
        return replications(name).getFirst();
    }

    public void awaitDown(String observer, String subject) {
        await(subject + " to be known as down")
                .until(() -> replication(observer)
                        .replica(subject)
                        .orElseThrow()
                        .state()
                        .equals("DOWN"));
    }

    /// The leader as of now, once there is one.
    public Leader leader(String group) throws InterruptedException {
        return cluster.leaders()
                .await(group, 0, PATIENCE)
                .orElseThrow(() -> new AssertionError("no leader for " + group));
    }

    public Leader awaitLeaderAfter(String group, Leader before) throws InterruptedException {
        return cluster.leaders()
                .await(group, before.term(), PATIENCE)
                .orElseThrow(() -> new AssertionError("nobody leads " + group + " after " + before));
    }

    /// Waits until these nodes have the same end and safe end, for each broker name that they keep.
    public void awaitConverged(String... names) {
        await("replicas to converge").until(() -> {
            var ends = new HashMap<String, Long>();
            for (var name : names)
                for (var shard : replications(name)) {
                    if (shard.role().equals("none")) continue;
                    long end = ends.computeIfAbsent(shard.brokerName(), _ -> shard.end());
                    if (shard.end() != end || shard.safeEnd() != end) return false;
                }
            return true;
        });
    }

    /// A wait that takes a node that does not answer for "not yet".
    public static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .ignoreExceptions();
    }

    // ---- The proof

    /// Nothing acknowledged is lost, misplaced or out of order on these nodes, or without names on any; they hold
    /// the same bytes, and no term had two leaders.
    public VerificationResult requireSound(String topic, List<Acknowledged> acknowledged, String... names)
            throws Exception {
        assertThat(acknowledged).isNotEmpty();
        var nodes = names.length == 0
                ? plan().nodes()
                : Stream.of(names).map(this::node).toList();
        awaitConverged(nodes.stream().map(NodePlan::name).toArray(String[]::new));
        var proof = VerificationResult.of(
                new ClusterPlan(plan().cluster(), plan().shape(), plan().directory(), nodes),
                cluster.http(),
                topic,
                acknowledged);
        assertThat(proof.lost()).as("lost").isZero();
        assertThat(proof.outOfOrder()).as("out of order").isZero();
        assertThat(proof.replicasIdentical()).as("replicas are identical").isTrue();
        assertThat(cluster.leaders().contested()).as("terms with two leaders").isEmpty();
        return proof;
    }

    /// The checksum of one node's log of the first broker name.
    public String checksum(String name, long from, long to) throws Exception {
        return cluster.http().checksum(node(name), plan().firstBrokerName(), from, to);
    }

    private static String callingTest() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.endsWith("Test"))
                        .map(name -> name.substring(name.lastIndexOf('.') + 1))
                        .findFirst())
                .orElse("shared");
    }

    @Override
    public void close() {
        cluster.close();
    }
}
