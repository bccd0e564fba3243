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
    /// One node: its process in the lab's words and, if it answered, its own account of its shards.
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

    /// All shards, sorted; also while no node can be asked.
    public List<String> brokerNames() {
        var reported = reported().values().stream()
                .flatMap(account -> account.shards().stream())
                .map(ShardReport::brokerName);
        return Stream.concat(plan.brokerNames().stream(), reported)
                .distinct()
                .sorted()
                .toList();
    }

    /// The shard of that name, which must be one.
    public String requireShard(String name) {
        if (brokerNames().contains(name)) return name;
        throw LabProblem.missing("group", name, brokerNames());
    }

    /// The node that leads the shard: of those that say so of themselves, the one with the highest term.
    public Optional<NodeView> leader(String brokerName) {
        return nodes.stream()
                .filter(node ->
                        node.shard(brokerName).filter(ShardReport::leads).isPresent())
                .max(Comparator.comparingLong(
                        node -> node.shard(brokerName).orElseThrow().term()));
    }

    /// The account to believe: the leader's, or, while nobody leads, that of the longest log.
    public Optional<ShardReport> account(String brokerName) {
        return leader(brokerName)
                .flatMap(node -> node.shard(brokerName))
                .or(() -> accounts(brokerName).stream()
                        .map(SwitchTimes.Account::shard)
                        .max(Comparator.comparingLong(ShardReport::safeEnd)));
    }

    /// A row per replica, from who knows best: the leader knows all, a follower only itself.
    public List<ReplicaReport> replicas(String brokerName) {
        if (leader(brokerName).isPresent())
            return account(brokerName).orElseThrow().replicas();
        return accounts(brokerName).stream()
                .flatMap(account -> account.shard().replica(account.node()).stream())
                .toList();
    }

    /// Every running node knows the same leader, and that leader waits for a replica if one is running. A client
    /// then gets the same response from any node.
    private boolean isSettled(String brokerName) {
        var leader = leader(brokerName);
        if (leader.isEmpty()) return false;
        boolean waits =
                leader.get().shard(brokerName).orElseThrow().acknowledgement().equals("WHEN_SAFE");
        return (waits || running() == 1)
                && nodes.stream()
                        .filter(NodeView::isRunning)
                        .allMatch(node -> node.shard(brokerName)
                                .filter(account -> account.leader().equals(leader.map(NodeView::name)))
                                .isPresent());
    }

    /// True if every shard is settled, and no node is still preparing for its clients.
    public boolean isSettled() {
        return !isPreparing() && brokerNames().stream().allMatch(this::isSettled);
    }

    public boolean isPreparing() {
        return reported().values().stream()
                .anyMatch(account -> account.unready().contains(ReplicationReport.PREPARING));
    }

    /// Every shard has a leader.
    private boolean isLed() {
        return brokerNames().stream().allMatch(brokerName -> leader(brokerName).isPresent());
    }

    /// Every shard's leader has opened its term: what it had is safe, and it acknowledges.
    public boolean isOpen() {
        return brokerNames().stream()
                .allMatch(brokerName -> leader(brokerName)
                        .flatMap(node -> node.shard(brokerName))
                        .map(ShardReport::changes)
                        .filter(changes ->
                                !changes.isEmpty() && changes.getLast().change().equals("safe"))
                        .isPresent());
    }

    /// Nobody leads some shard yet and will soon, without anybody's doing: the nodes that run elect, or the one
    /// that led last, at first the first node, has just been started.
    public boolean isStarting(Optional<String> lastLeader) {
        if (mode().electsLeaders()) return hasMajority() && !(isLed() && isOpen());
        var master = lastLeader.orElse(plan.nodes().getFirst().name());
        return !isLed() && nodes.stream().anyMatch(node -> node.name().equals(master) && node.isRunning());
    }

    /// Enough nodes run that they can elect.
    public boolean hasMajority() {
        return running() > plan.nodes().size() / 2;
    }

    /// What the nodes that answer say of the shard.
    public List<SwitchTimes.Account> accounts(String brokerName) {
        return nodes.stream()
                .flatMap(node ->
                        node.shard(brokerName).stream().map(reported -> new SwitchTimes.Account(node.name(), reported)))
                .toList();
    }

    /// How many nodes have a process that is not paused.
    public long running() {
        return nodes.stream().filter(NodeView::isRunning).count();
    }

    /// The nodes that answered, and what they said.
    public Map<NodePlan, ReplicationReport> reported() {
        var reported = new LinkedHashMap<NodePlan, ReplicationReport>();
        for (var node : nodes) node.account().ifPresent(answer -> reported.put(node.plan(), answer));
        return reported;
    }
}
