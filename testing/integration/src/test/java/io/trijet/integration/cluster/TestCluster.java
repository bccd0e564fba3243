// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import io.trijet.api.answer.ChangeAnswers.Promotion;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.api.answer.NodeAccount.ReplicaAccount;
import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.NodeProcesses;
import io.trijet.harness.cluster.PeerAddresses;
import io.trijet.harness.cluster.PortPlan;
import io.trijet.harness.evidence.Proof;
import io.trijet.harness.failover.TermLeaders;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/// A cluster of real node processes on free ports and in a temporary directory; gone when closed.
public final class TestCluster implements AutoCloseable {
    public static final Duration PATIENCE = Duration.ofSeconds(90);

    /// Where the launcher's build lies if the launcher runs the tests: nodes that it has rehearsed start at
    /// less cost.
    private static final Optional<Path> BUILD =
            Optional.ofNullable(System.getProperty("trijet.build")).map(Path::of);

    private final NodeProcesses processes;
    private ClusterPlan plan;
    private Optional<PortPlan> spare = Optional.empty();

    private TestCluster(ClusterPlan plan, NodeCommand command) {
        this.plan = plan;
        this.processes = new NodeProcesses(command, NodeProcess::isAlive);
    }

    /// Formats and starts all nodes and waits until they are ready.
    public static TestCluster start(ClusterMode mode, int nodes) throws Exception {
        return start(mode, nodes, ClusterPlan.Flush.SYNC);
    }

    public static TestCluster start(ClusterMode mode, int nodes, ClusterPlan.Flush flush) throws Exception {
        return start(
                ClusterPlan.of(
                        new ClusterShape(mode, nodes, mode.defaultGroups(), flush),
                        Files.createTempDirectory("trijet-test"),
                        PortPlan.startingAt(freeBlock())),
                nodeCommand());
    }

    /// The same with the cluster that lies in a directory, which is gone when closed, too.
    public static TestCluster startIn(Path directory, ClusterMode mode, int nodes) throws Exception {
        return startIn(directory, mode, nodes, nodeCommand());
    }

    /// `command` starts the nodes. `configuration`: lines that every node's file has besides, or instead.
    public static TestCluster startIn(
            Path directory, ClusterMode mode, int nodes, NodeCommand command, String... configuration)
            throws Exception {
        return start(
                ClusterPlan.of(
                        new ClusterShape(mode, nodes, mode.defaultGroups(), ClusterPlan.Flush.SYNC),
                        directory,
                        PortPlan.startingAt(freeBlock())),
                command,
                configuration);
    }

    /// With another number of broker names than the mode usually has.
    /// Each node has ports for nine broker names more.
    public static TestCluster startGrowing(Path directory, ClusterShape shape) throws Exception {
        var cluster =
                new TestCluster(ClusterPlan.of(shape, directory, PortPlan.startingAt(freeBlock())), nodeCommand());
        cluster.spare = Optional.of(PortPlan.startingAt(freeBlock()));
        return start(cluster);
    }

    /// Where clients reach the broker names that the cluster gets later on this node.
    public List<Integer> sparePorts(String name) {
        int number = plan.nodes().indexOf(node(name));
        return spare.map(ports -> ports.groups(number, ClusterShape.MAXIMUM_GROUPS))
                .orElse(List.of());
    }

    private void writeGroupPorts(NodePlan node) throws IOException {
        var ports = Stream.concat(node.groups().stream().skip(1), sparePorts(node.name()).stream())
                .map(String::valueOf);
        var line = "group-ports = " + ports.collect(Collectors.joining(","));
        Files.writeString(
                node.configFile(), Files.readString(node.configFile()).replaceAll("(?m)^group-ports = .*", line));
    }

    private static TestCluster start(ClusterPlan plan, NodeCommand command, String... configuration) throws Exception {
        return start(new TestCluster(plan, command), configuration);
    }

    private static TestCluster start(TestCluster cluster, String... configuration) throws Exception {
        ClusterPlan plan = cluster.plan;
        try {
            Map<String, String> settings = new TreeMap<>(Map.of("retry-delay", "1s"));
            for (String line : configuration) {
                String[] setting = line.split("=", 2);
                settings.put(setting[0].strip(), setting[1].strip());
            }
            new ClusterDirectory(plan.directory(), PeerAddresses.direct(), settings)
                    .prepare(plan, cluster.processes.command());
            if (cluster.spare.isPresent()) for (NodePlan node : plan.nodes()) cluster.writeGroupPorts(node);
            for (NodePlan node : plan.nodes()) cluster.launch(node.name());
            for (NodePlan node : plan.nodes()) cluster.awaitReady(node.name());
            for (NodePlan node : plan.nodes()) cluster.awaitAllKnownTo(node.name());
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /// As the launcher does: who asks this process how to start nodes and tools is told by files, in
    /// `directory` if the launcher has made none.
    public static void writeArgumentFiles(Path directory) throws IOException {
        Path files = BUILD.orElse(directory);
        Path node = files.resolve("server.args");
        Path harness = files.resolve("harness.args");
        if (BUILD.isEmpty()) {
            Files.write(node, nodeCommand().jvmArguments());
            Stream<String> flags = Stream.of(
                    "-ea",
                    "-Xmx512m",
                    "--enable-native-access=ALL-UNNAMED",
                    "-Dtrijet.node.arguments=" + node,
                    "-cp",
                    classPath("harness"));
            Files.write(harness, flags.toList());
        }
        System.setProperty("trijet.node.arguments", node.toString());
        System.setProperty("trijet.harness.arguments", harness.toString());
    }

    /// The command line of a program in a process of its own, after `writeArgumentFiles`. `module` has its `Main`.
    public static List<String> program(String module, String... arguments) throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> line = new ArrayList<>(List.of(java.toString()));
        if (BUILD.isPresent()) line.add("@" + BUILD.get().resolve(module + ".args"));
        else
            line.addAll(List.of(
                    "--enable-native-access=ALL-UNNAMED",
                    "-Dtrijet.node.arguments=" + System.getProperty("trijet.node.arguments"),
                    "-cp",
                    classPath(module)));
        line.add("-XX:TieredStopAtLevel=1");
        line.add("io.trijet." + module + ".Main");
        line.addAll(List.of(arguments));
        return line;
    }

    /// What the build left beside a module's classes.
    private static String classPath(String module) throws IOException {
        Path target = SourceTree.directoryOf(module).resolve("target");
        return target.resolve("classes") + ":"
                + Files.readString(target.resolve("class-path")).strip();
    }

    /// Nodes run as the launcher starts them, or else on the server's own class path.
    public static NodeCommand nodeCommand() throws IOException {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        if (BUILD.isPresent())
            return new NodeCommand(java, List.of("@" + BUILD.get().resolve("server.args"), "-XX:TieredStopAtLevel=1"));
        return new NodeCommand(
                java,
                List.of(
                        "-ea",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xms32m",
                        "-Xmx256m",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        classPath("server")));
    }

    /// The first port of a block that this process keeps to its end, or until a cluster that has it is closed.
    public static int freeBlock() throws ClusterException {
        return PortBlocks.claim();
    }

    /// The client gives a send 3 s in all: on a busy machine a cold client and a cold broker may need more,
    /// once.
    public void awaitFirstSend() throws MQClientException {
        try (Clients clients = new Clients(namesrv())) {
            DefaultMQProducer producer = clients.producer();
            Message message = new Message(Clients.unique("warm"), new byte[1]);
            Awaitility.await("the first send")
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> producer.send(message).getSendStatus() == SendStatus.SEND_OK);
        }
    }

    public ClusterPlan plan() {
        return plan;
    }

    public NodePlan node(String name) {
        return plan.node(name).orElseThrow();
    }

    public NodeProcess process(String name) {
        return processes.get(node(name));
    }

    public String namesrv() {
        return plan.namesrvAddresses();
    }

    public void launch(String name) throws ClusterException {
        processes.launch(node(name));
    }

    public void awaitReady(String name) throws ClusterException, InterruptedException {
        process(name).awaitReady(processes.http());
    }

    /// Its routes name a leader and all members, and the leader waits for a replica where the mode has one to
    /// wait for.
    private void awaitAllKnownTo(String name) {
        Awaitility.await("the leader and the others to be known to " + name)
                .atMost(PATIENCE)
                .ignoreExceptions()
                .until(() -> {
                    var group = replication(name);
                    boolean waits = group.acknowledgement().equals("WHEN_SAFE");
                    boolean hears = group.replicas().stream()
                            .noneMatch(row -> row.state().equals("DOWN"));
                    return group.leader().isPresent() && (waits || !group.leads()) && hears;
                });
    }

    public void startAndAwait(String name) throws ClusterException, InterruptedException {
        launch(name);
        awaitReady(name);
    }

    public void kill(String name) throws InterruptedException {
        process(name).kill();
    }

    /// Prepares more nodes, `n3` and so on, that know the others. Their disks are formatted; nothing is started,
    /// and what runs does not know them yet. `configuration`: lines that their files have besides.
    public List<String> add(int count, String... configuration) throws Exception {
        int size = plan.nodes().size();
        ClusterShape shape =
                new ClusterShape(plan.mode(), size + count, plan.shape().groups(), plan.flush());
        List<NodePlan> added = ClusterPlan.of(shape, plan.directory(), PortPlan.startingAt(freeBlock()))
                .nodes()
                .subList(size, size + count);
        List<NodePlan> all =
                Stream.concat(plan.nodes().stream(), added.stream()).toList();
        NodePlan first = plan.nodes().getFirst();
        String common = Files.readString(first.configFile());
        for (NodePlan node : added)
            Files.writeString(
                    node.configFile(),
                    ownLines(common, first, node) + "member-address = " + node.memberAddress() + "\n"
                            + String.join("\n", configuration) + "\n");
        plan = new ClusterPlan(plan.cluster(), shape, plan.directory(), all);
        for (NodePlan node : added) writeGroupPorts(node);
        List<String> names = added.stream().map(NodePlan::name).toList();
        for (String name : names) wipe(name);
        return names;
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

    public void loseDisk(String name) throws IOException {
        deleteTree(node(name).data());
    }

    /// The disk is gone: a fresh one is formatted for the node, with a directory id nobody knows.
    public void wipe(String name) throws Exception {
        loseDisk(name);
        Process format = new ProcessBuilder(processes
                        .command()
                        .line("format", "-c", node(name).configFile().toString()))
                .redirectErrorStream(true)
                .start();
        String said = new String(format.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (format.waitFor() != 0) throw new IllegalStateException("format failed: " + said);
    }

    /// `GET path` at one node.
    public JsonNode get(String name, String path) throws Exception {
        return processes.http().get(node(name), path, Duration.ofSeconds(5));
    }

    /// The only group's row of `/v1/replication` at one node.
    public GroupAccount replication(String name) throws Exception {
        return replications(name).getFirst();
    }

    /// Of each broker name, as a node has it.
    public List<GroupAccount> replications(String name) throws Exception {
        return processes.http().replication(node(name)).groups();
    }

    public Promotion promote(String name, boolean acceptDataLoss) throws Exception {
        return processes.http().promote(node(name), plan.firstGroup(), acceptDataLoss, Duration.ofSeconds(20));
    }

    /// What `observer` says of `subject` in its replica table.
    public ReplicaAccount replica(String observer, String subject) throws Exception {
        return replication(observer).replica(subject).orElseThrow();
    }

    /// Waits until every running node has the same end and safe end.
    public void awaitConverged(String... names) {
        Awaitility.await("replicas to converge")
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .until(() -> {
                    long end = replication(names[0]).end();
                    boolean isSame = true;
                    for (String name : names) {
                        var group = replication(name);
                        isSame &= group.end() == end && group.safeEnd() == end;
                    }
                    return isSame;
                });
    }

    /// Nothing that was acknowledged is lost or out of order on these nodes, and they hold the same bytes.
    public void requireSound(String topic, SendingApplication traffic, String... names) throws Exception {
        List<NodePlan> left = Stream.of(names).map(this::node).toList();
        ClusterPlan rest = new ClusterPlan(plan.cluster(), plan.shape(), plan.directory(), left);
        RaftCluster.requireSound(Proof.of(rest, processes.http(), topic, traffic.acknowledged()), new TermLeaders());
    }

    /// The checksum of one node's log from its start to `to`.
    public String checksum(String name, long from, long to) throws Exception {
        return processes.http().checksum(node(name), plan.firstGroup(), from, to);
    }

    @Override
    public void close() throws IOException {
        try {
            processes.killAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        processes.close();
        for (NodePlan node : plan.nodes()) PortBlocks.rest(node.namesrv());
        spare.ifPresent(ports -> PortBlocks.rest(ports.lab()));
        try {
            KeptLogs.keep(plan);
        } finally {
            deleteTree(plan.directory());
        }
    }

    static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) return;
        try (var tree = Files.walk(root)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
