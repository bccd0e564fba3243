// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.harness.balancer.Haproxy;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.DeduplicationCounts;
import io.trijet.harness.cluster.DeduplicationMeter;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.OperatorCommands;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.trial.Trial;
import io.trijet.tools.cluster.SettledRule;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The cluster of a day behind HAProxy, and the procedures of the manual that change its nodes. Single-threaded.
final class DayCluster implements AutoCloseable {
    private static final Duration SETTLES_WITHIN = Duration.ofMinutes(2);
    private static final Duration STOPS_WITHIN = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final String OTHER_HOST = "127.0.0.2";
    /// Behind one address no client waits for a route, so the three drains of a move need not take 35 s each.
    private static final String SHORT_LINGER = "5s";

    private final TemporaryCluster cluster;
    private final DayPorts ports;
    private final List<NodePlan> members;
    private final OperatorCommands operator;
    private final Haproxy haproxy;
    private final DeduplicationMeter deduplication;

    /// Starts HAProxy in front of the trial's cluster.
    DayCluster(Trial trial, DayPorts ports) throws IOException, InterruptedException {
        this.cluster = trial.cluster();
        this.ports = ports;
        members = new ArrayList<>(cluster.plan().nodes());
        operator = new OperatorCommands(() -> plan().nodeUrls(), trial.log()::note);
        deduplication = new DeduplicationMeter(cluster.http());
        haproxy = Haproxy.start(ports.address(), plan(), cluster.http());
    }

    /// Returns the plan of the nodes that are members now.
    ClusterPlan plan() {
        var all = cluster.plan();
        return new ClusterPlan(all.cluster(), all.shape(), all.directory(), members);
    }

    OperatorCommands operator() {
        return operator;
    }

    /// Waits until each shard has a leader and all members are in sync.
    void awaitSettled() throws ClusterException, InterruptedException {
        if (!Polling.until(SETTLES_WITHIN, POLL, () -> !exited().isEmpty() || isSettled()))
            throw new ClusterException("the replicas are not in sync after " + SETTLES_WITHIN.toSeconds() + " s", "");
    }

    private boolean isSettled() throws InterruptedException {
        var reports = reports();
        return reports.size() == members.size() && SettledRule.isSettled(reports);
    }

    private List<ReplicationReport> reports() throws InterruptedException {
        var reports = new ArrayList<ReplicationReport>();
        for (var node : members) cluster.replication(node).ifPresent(reports::add);
        return reports;
    }

    /// Waits until every member uses the newest feature level that it supports.
    void awaitNewestFeatureLevel() throws ClusterException, InterruptedException {
        if (Polling.until(SETTLES_WITHIN, POLL, this::isAtNewestFeatureLevel)) return;
        var levels = reports().stream()
                .map(report -> report.featureLevel() + " of " + report.newestFeatureLevel())
                .toList();
        throw new ClusterException(
                "not all " + members.size() + " nodes are at their newest feature level; they report " + levels, "");
    }

    private boolean isAtNewestFeatureLevel() throws InterruptedException {
        var reports = reports();
        return reports.size() == members.size()
                && reports.stream().allMatch(report -> report.featureLevel() == report.newestFeatureLevel());
    }

    /// Returns whether retention has deleted the beginning of every replica's log.
    boolean areLogsCut() throws InterruptedException {
        var reports = reports();
        return reports.size() == members.size()
                && reports.stream().flatMap(report -> report.shards().stream()).allMatch(shard -> shard.start() > 0);
    }

    /// Returns the processes of the members that have exited without being stopped or killed.
    List<NodeProcess> exited() {
        return members.stream()
                .map(cluster::process)
                .filter(process -> process.state() == NodeProcess.State.CRASHED)
                .toList();
    }

    /// Returns what the nodes have counted since the day began.
    DeduplicationCounts deduplicationCounts() throws IOException, InterruptedException {
        return deduplication.read(members.stream().map(cluster::process).toList());
    }

    /// Drains a node, restarts it, and waits until it is ready.
    void restart(NodePlan node) throws ClusterException, IOException, InterruptedException {
        operator.run("node", "drain", node.name());
        relaunch(node, () -> isReady(node));
    }

    /// Restarts a node during a move, and waits until its replicas are in sync. It reaches some nodes through a
    /// relay then, and so would report that it is ready only after a minute.
    void restartBriefly(NodePlan node) throws ClusterException, IOException, InterruptedException {
        operator.run("node", "drain", node.name(), "--linger", SHORT_LINGER);
        relaunch(node, () -> cluster.http().isServing(node) && areReplicasInSync());
    }

    private void relaunch(NodePlan node, Polling.Call<Boolean, ClusterException> isBack)
            throws ClusterException, IOException, InterruptedException {
        stop(node);
        cluster.restart(node);
        if (!Polling.until(SETTLES_WITHIN, POLL, isBack))
            throw new ClusterException(
                    node.name() + " is not back " + SETTLES_WITHIN.toSeconds() + " s after its restart", "");
    }

    private boolean areReplicasInSync() throws InterruptedException {
        var led = reports().stream()
                .flatMap(report -> report.shards().stream())
                .filter(ReplicationReport.ShardReport::leads)
                .toList();
        return led.size() == plan().brokerNames().size()
                && led.stream()
                        .flatMap(shard -> shard.replicas().stream())
                        .allMatch(replica -> replica.inSync().orElse(false));
    }

    private boolean isReady(NodePlan node) throws InterruptedException {
        try {
            var _ = cluster.http().get(node, "/health/ready", STOPS_WITHIN);
            return true;
        } catch (IOException | NodeApiClient.Rejected _) {
            return false;
        }
    }

    private void stop(NodePlan node) throws ClusterException, IOException, InterruptedException {
        var _ = deduplication.read(List.of(cluster.process(node)));
        if (!cluster.process(node).stop(STOPS_WITHIN))
            throw new ClusterException(
                    node.name() + " did not shut down within " + STOPS_WITHIN.toSeconds() + " s", "");
    }

    /// Gives a node another member address in all configuration files. It takes effect with a rolling restart.
    void changeAddress(NodePlan moved) throws IOException {
        var address = OTHER_HOST + ":" + moved.member();
        for (var node : members) {
            var text = Files.readString(node.configFile())
                    .replaceAll("(?m)^(members = .*" + moved.name() + "@)[^,\\n]*", "$1" + address)
                    .replace("member-listen = " + moved.memberAddress(), "member-listen = " + address);
            Files.writeString(node.configFile(), text);
        }
    }

    /// Sets up and starts a node that is no member yet, with the configuration of the last member.
    private NodePlan setUpNode() throws ClusterException, IOException, InterruptedException {
        var node = cluster.extend(1).getFirst();
        var own = Map.of(
                "node", node.name(),
                "data", node.data().toString(),
                "broker-listen", node.brokerAddress(),
                "group-ports", ports.groupPorts(cluster.plan().nodes().indexOf(node)),
                "member-listen", node.memberAddress(),
                "member-address", node.memberAddress(),
                "namesrv-listen", node.namesrvAddress(),
                "grpc-listen", node.grpcAddress(),
                "http-listen", node.httpAddress());
        var lines = new ArrayList<>(Files.readAllLines(members.getLast().configFile()));
        lines.removeIf(line -> own.containsKey(line.split(" ", 2)[0]));
        own.forEach((key, value) -> lines.add(key + " = " + value));
        Files.write(node.configFile(), lines);
        cluster.loseDisk(node);
        cluster.restart(node);
        return node;
    }

    private static String addressed(NodePlan node) {
        return node.name() + "@" + node.memberAddress();
    }

    void addNode() throws ClusterException, IOException, InterruptedException {
        var node = setUpNode();
        operator.run("node", "add", addressed(node));
        members.add(node);
        reloadBalancer();
    }

    /// Kills a node, and replaces it with a new one.
    void replaceNode(NodePlan old) throws ClusterException, IOException, InterruptedException {
        cluster.process(old).kill();
        var node = setUpNode();
        members.remove(old);
        operator.run("node", "replace", old.name(), "--with", addressed(node));
        members.add(node);
        reloadBalancer();
    }

    void removeNode(NodePlan node) throws ClusterException, IOException, InterruptedException {
        operator.run("node", "remove", node.name());
        members.remove(node);
        stop(node);
        reloadBalancer();
    }

    private void reloadBalancer() throws ClusterException, IOException, InterruptedException {
        awaitSettled();
        haproxy.reload(ports.address(), plan(), cluster.http());
    }

    @Override
    public void close() {
        haproxy.close();
    }
}
