// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.Leaders;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.NodeProcess;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.fault.LinkFault.Links;
import io.trijet.harness.relay.Relays;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The cluster that faults are injected into, and the operations that restore it. Single-threaded.
public final class FaultScene implements AutoCloseable {
    private static final Duration SETTLES_WITHIN = Duration.ofMinutes(2);
    private static final Duration LED_WITHIN = Duration.ofSeconds(5);
    private static final Duration PROMOTION_DELAY = Duration.ofSeconds(15);
    private static final Duration RESTART_BACKOFF = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration PROMOTES_WITHIN = Duration.ofSeconds(15);
    private static final int MAX_RESTARTS = 20;

    private final TemporaryCluster cluster;
    private final Links links;
    private final Consumer<String> listener;
    private final List<Closeable> leftovers = new ArrayList<>();
    private final Set<String> mayEnd = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();
    private boolean isMasterReplaced;

    public FaultScene(TemporaryCluster cluster, Relays relays, Consumer<String> listener) {
        this.cluster = cluster;
        this.links = new Links(relays);
        this.listener = listener;
    }

    public TemporaryCluster cluster() {
        return cluster;
    }

    /// Returns the node's latest process, which may have exited.
    NodeProcess process(NodePlan node) {
        return cluster.process(node);
    }

    /// Returns the path of the named file in the nodes' log directory.
    Path log(String name) {
        return cluster.path().resolve("logs").resolve(name);
    }

    /// Returns the number of lines in the node's log file that contain `words`.
    long countInLog(NodePlan node, String words) throws IOException {
        if (!Files.exists(node.logFile())) return 0;
        try (var lines = Files.lines(node.logFile())) {
            return lines.filter(line -> line.contains(words)).count();
        }
    }

    Links links() {
        return links;
    }

    /// Adds a message to the run's progress log.
    void report(String what) {
        listener.accept(what);
    }

    /// Registers a resource to be closed at the end of the run, before the cluster is removed.
    void closeAtEnd(Closeable what) {
        leftovers.add(what);
    }

    /// Returns the nodes to inject a fault into. "Leader" means the first shard's leader, or the first node if none
    /// is elected within five seconds. `acknowledged` holds each shard's send count, which identifies the busiest
    /// leader.
    public List<NodePlan> pick(FaultTarget target, Map<String, Long> acknowledged) throws InterruptedException {
        if (target == FaultTarget.BUSIEST) return List.of(busiest(acknowledged));
        if (target == FaultTarget.ALL) return cluster.plan().nodes();
        if (target == FaultTarget.LARGER_ZONE)
            return cluster.plan().others(cluster.plan().nodes().getLast());
        var leader = leader();
        if (target == FaultTarget.LEADER) return List.of(leader);
        var others = cluster.plan().others(leader);
        return List.of(target == FaultTarget.FOLLOWER ? others.getFirst() : others.getLast());
    }

    private NodePlan leader() throws InterruptedException {
        return cluster.leaders()
                .await(cluster.plan().firstBrokerName(), 0, LED_WITHIN)
                .map(Leaders.Leader::node)
                .orElseGet(cluster.plan().nodes()::getFirst);
    }

    private NodePlan busiest(Map<String, Long> acknowledged) throws InterruptedException {
        var busiest = cluster.leaders().all().entrySet().stream()
                .max(Comparator.comparingLong(led -> acknowledged.getOrDefault(led.getKey(), 0L)));
        return busiest.isPresent() ? busiest.get().getValue().node() : leader();
    }

    /// Allows the given nodes to exit from now on without failing the run.
    public void allowToEnd(List<NodePlan> nodes) {
        for (var node : nodes) mayEnd.add(node.name());
    }

    /// Replaces the former master by promoting the slave with the longest log, accepting data loss. Returns the new
    /// master's name, or empty if the promotion failed or the cluster elects its leaders.
    public Optional<String> promoteAnother(NodePlan former) throws InterruptedException {
        if (cluster.plan().mode().electsLeaders()) return Optional.empty();
        isMasterReplaced = true;
        var promoted = promoteBestOf(cluster.plan().others(former));
        report("operator: " + promoted.map(node -> node + " promoted").orElse("no node could be promoted")
                + " in place of " + former.name());
        return promoted;
    }

    /// Promotes the node with the longest log and returns its name; empty if that fails.
    private Optional<String> promoteBestOf(List<NodePlan> nodes) throws InterruptedException {
        var brokerName = cluster.plan().firstBrokerName();
        var ends = new HashMap<NodePlan, Long>();
        for (var node : nodes)
            cluster.replication(node)
                    .ifPresent(account -> ends.put(
                            node,
                            account.shard(brokerName).map(ShardReport::end).orElse(0L)));
        var best = ends.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
        try {
            if (best.isPresent()) cluster.http().promote(best.get(), brokerName, true, PROMOTES_WITHIN);
            return best.map(NodePlan::name);
        } catch (IOException | NodeApiClient.Rejected e) {
            return Optional.empty();
        }
    }

    /// Records that a node lost its disk. The node may have been the master, so the run must now allow for the loss
    /// of unreplicated messages.
    void noteLostDisk() {
        isMasterReplaced = true;
    }

    /// Returns whether the master may have been replaced, so that its unreplicated data may be lost.
    public boolean isMasterReplaced() {
        return isMasterReplaced;
    }

    /// Starts the node unless it is running, without waiting until it is ready.
    public void start(NodePlan node) throws ClusterException, InterruptedException {
        if (cluster.process(node).isAlive()) return;
        noteCrash(node);
        cluster.restart(node);
    }

    private void noteCrash(NodePlan node) {
        var process = cluster.process(node);
        if (process.state() != NodeProcess.State.CRASHED) return;
        var what = node.name() + " exited unexpectedly with code " + process.exitCode();
        report(what);
        if (!mayEnd.contains(node.name())) violations.add(what);
    }

    /// Records a violated guarantee that checking the sent and consumed messages would not reveal, such as unstable
    /// leadership.
    public void addViolation(String what) {
        violations.add(what);
    }

    /// Returns the node exits that no fault explains, and the violations recorded by `addViolation`.
    public List<String> violations() {
        return List.copyOf(violations);
    }

    /// Starts the nodes that are not running, and waits until each shard has a leader and all replicas are in sync.
    public void settle() throws ClusterException, InterruptedException {
        long began = System.nanoTime();
        long started = began;
        int restarts = 0;
        boolean isHelped = false;
        while (!cluster.isSettled()) {
            long now = System.nanoTime();
            if (now - began > SETTLES_WITHIN.toNanos())
                throw new ClusterException(
                        "the cluster has not settled " + SETTLES_WITHIN.toSeconds()
                                + " s after all faults were healed: " + describeState(),
                        "the nodes' logs are in " + cluster.path());
            if (now - started > RESTART_BACKOFF.toNanos()) {
                started = now;
                for (var node : cluster.plan().nodes()) {
                    if (cluster.process(node).isAlive() || restarts == MAX_RESTARTS) continue;
                    restarts++;
                    start(node);
                }
            }
            if (!isHelped
                    && now - began > PROMOTION_DELAY.toNanos()
                    && cluster.leaders().all().isEmpty()) {
                isHelped = true;
                promoteBest();
            }
            Thread.sleep(POLL);
        }
    }

    /// In a mode without elections, promotes the node with the longest log, as an operator would when there is no
    /// master.
    private void promoteBest() throws InterruptedException {
        if (cluster.plan().mode().electsLeaders()) return;
        isMasterReplaced = true;
        report("operator: no leader; " + promoteBestOf(cluster.plan().nodes()).orElse("nobody") + " promoted");
    }

    private String describeState() throws InterruptedException {
        var text = new ArrayList<String>();
        for (var node : cluster.plan().nodes()) {
            var account = cluster.replication(node);
            if (account.isEmpty()) text.add(node.name() + " is not responding");
            else
                for (var shard : account.get().shards())
                    text.add(node.name() + " " + shard.brokerName() + " " + shard.role() + " term " + shard.term()
                            + " end " + shard.end() + " safe " + shard.safeEnd() + " " + shard.trouble());
        }
        return String.join("; ", text);
    }

    /// Releases the operating system resources that faults have created, such as mounts and control groups.
    @Override
    public void close() throws IOException {
        for (var leftover : leftovers.reversed()) leftover.close();
    }
}
