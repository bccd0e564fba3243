// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.api.answer.ReplicationReport;
import io.trijet.api.answer.ReplicationReport.ReplicaReport;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.SwitchTimes;
import io.trijet.lab.http.LabProblem;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// An immutable view of what all nodes reported about their shards at one moment.
public record ClusterView(long atMillis, ClusterPlan plan, List<NodeView> nodes) {
    /// One node: its process state as text and, if it responded, its replication report.
    public record NodeView(NodePlan plan, String process, Optional<Long> pid, Optional<ReplicationReport> account) {
        public String name() {
            return plan.name();
        }

        public boolean isRunning() {
            return process.equals("running");
        }

        public Optional<ShardReport> shard(String brokerName) {
            return account.flatMap(reported -> reported.shard(brokerName));
        }
    }

    public ClusterMode mode() {
        return plan.mode();
    }

    /// Returns all broker names, sorted, even if no node responds.
    public List<String> brokerNames() {
        var reported = reported().values().stream()
                .flatMap(report -> report.shards().stream())
                .map(ShardReport::brokerName);
        return Stream.concat(plan.brokerNames().stream(), reported)
                .distinct()
                .sorted()
                .toList();
    }

    /// Returns `name` if it is a known broker name; otherwise throws `LabProblem`.
    public String requireShard(String name) {
        if (brokerNames().contains(name)) return name;
        throw LabProblem.missing("group", name, brokerNames());
    }

    /// Returns the shard's leader: of the nodes that claim leadership, the one with the highest term.
    public Optional<NodeView> leader(String brokerName) {
        return nodes.stream()
                .filter(node ->
                        node.shard(brokerName).filter(ShardReport::leads).isPresent())
                .max(Comparator.comparingLong(
                        node -> node.shard(brokerName).orElseThrow().term()));
    }

    /// Returns the most reliable report on the shard: the leader's or, without a leader, the one with the highest
    /// committed position.
    public Optional<ShardReport> bestReport(String brokerName) {
        return leader(brokerName)
                .flatMap(node -> node.shard(brokerName))
                .or(() -> reports(brokerName).stream()
                        .map(SwitchTimes.NodeShardReport::shard)
                        .max(Comparator.comparingLong(ShardReport::safeEnd)));
    }

    /// Returns one row per replica, from the leader's report. Without a leader, each responding node supplies its
    /// own row.
    public List<ReplicaReport> replicas(String brokerName) {
        if (leader(brokerName).isPresent())
            return bestReport(brokerName).orElseThrow().replicas();
        return reports(brokerName).stream()
                .flatMap(report -> report.shard().replica(report.node()).stream())
                .toList();
    }

    /// Returns whether all running nodes agree on the shard's leader, and the leader has enough in-sync replicas to
    /// commit messages. The second condition is skipped if only one node is running.
    private boolean isSettled(String brokerName) {
        var leader = leader(brokerName);
        if (leader.isEmpty()) return false;
        boolean waits =
                leader.get().shard(brokerName).orElseThrow().acknowledgement().equals("WHEN_SAFE");
        return (waits || running() == 1)
                && nodes.stream()
                        .filter(NodeView::isRunning)
                        .allMatch(node -> node.shard(brokerName)
                                .filter(report -> report.leader().equals(leader.map(NodeView::name)))
                                .isPresent());
    }

    /// Returns whether every shard has a stable leader that all running nodes know, and no node is still preparing
    /// to accept clients.
    public boolean isSettled() {
        return !isPreparing() && brokerNames().stream().allMatch(this::isSettled);
    }

    public boolean isPreparing() {
        return reported().values().stream().anyMatch(report -> report.unready().contains(ReplicationReport.PREPARING));
    }

    /// Returns whether every shard has a leader.
    private boolean isLed() {
        return brokerNames().stream().allMatch(brokerName -> leader(brokerName).isPresent());
    }

    /// Returns whether every shard has a leader that has committed the first record of its term, and can therefore
    /// acknowledge sends.
    public boolean isOpen() {
        return brokerNames().stream()
                .allMatch(brokerName -> leader(brokerName)
                        .flatMap(node -> node.shard(brokerName))
                        .map(ShardReport::changes)
                        .filter(changes ->
                                !changes.isEmpty() && changes.getLast().change().equals("safe"))
                        .isPresent());
    }

    /// Returns whether a shard is still waiting for a working leader, but should get one without intervention. With
    /// Raft, this requires a running majority. In master-slave modes, the last master (initially the first node)
    /// must be running.
    public boolean isStarting(Optional<String> lastLeader) {
        if (mode().electsLeaders()) return hasMajority() && !(isLed() && isOpen());
        var master = lastLeader.orElse(plan.nodes().getFirst().name());
        return !isLed() && nodes.stream().anyMatch(node -> node.name().equals(master) && node.isRunning());
    }

    /// Returns whether enough nodes are running to elect a leader.
    public boolean hasMajority() {
        return running() > plan.nodes().size() / 2;
    }

    /// Returns the responding nodes' reports on the shard.
    public List<SwitchTimes.NodeShardReport> reports(String brokerName) {
        return nodes.stream()
                .flatMap(node -> node.shard(brokerName).stream()
                        .map(reported -> new SwitchTimes.NodeShardReport(node.name(), reported)))
                .toList();
    }

    /// Returns the number of nodes whose process is alive and not paused.
    public long running() {
        return nodes.stream().filter(NodeView::isRunning).count();
    }

    /// Returns the replication report of each node that responded.
    public Map<NodePlan, ReplicationReport> reported() {
        var reported = new LinkedHashMap<NodePlan, ReplicationReport>();
        for (var node : nodes) node.account().ifPresent(answer -> reported.put(node.plan(), answer));
        return reported;
    }
}
