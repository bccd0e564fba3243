// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.api.answer.NodeAccount;
import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.api.answer.NodeAccount.ReplicaAccount;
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
    /// One node: its process in the lab's words and, if it answered, its own account of its groups.
    public record NodeView(NodePlan plan, String process, Optional<Long> pid, Optional<NodeAccount> account) {
        public String name() {
            return plan.name();
        }

        public boolean isRunning() {
            return process.equals("running");
        }

        public Optional<GroupAccount> group(String group) {
            return account.flatMap(told -> told.group(group));
        }
    }

    public ClusterMode mode() {
        return plan.mode();
    }

    /// All groups, sorted; also while no node can be asked.
    public List<String> groups() {
        var told = told().values().stream()
                .flatMap(account -> account.groups().stream())
                .map(GroupAccount::group);
        return Stream.concat(plan.groups().stream(), told).distinct().sorted().toList();
    }

    /// The group of that name, which must be one.
    public String requireGroup(String name) {
        if (groups().contains(name)) return name;
        throw LabProblem.missing("group", name, groups());
    }

    /// The node that leads the group: of those that say so of themselves, the one with the highest term.
    public Optional<NodeView> leader(String group) {
        return nodes.stream()
                .filter(node -> node.group(group).filter(GroupAccount::leads).isPresent())
                .max(Comparator.comparingLong(
                        node -> node.group(group).orElseThrow().term()));
    }

    /// The account to believe: the leader's, or, while nobody leads, that of the longest log.
    public Optional<GroupAccount> account(String group) {
        return leader(group)
                .flatMap(node -> node.group(group))
                .or(() -> accounts(group).stream()
                        .map(SwitchTimes.Account::group)
                        .max(Comparator.comparingLong(GroupAccount::safeEnd)));
    }

    /// A row per replica, from who knows best: the leader knows all, a follower only itself.
    public List<ReplicaAccount> replicas(String group) {
        if (leader(group).isPresent()) return account(group).orElseThrow().replicas();
        return accounts(group).stream()
                .flatMap(account -> account.group().replica(account.node()).stream())
                .toList();
    }

    /// Every running node knows the same leader, and that leader waits for a replica if one is running. A client
    /// then gets the same response from any node.
    private boolean isSettled(String group) {
        var leader = leader(group);
        if (leader.isEmpty()) return false;
        boolean waits =
                leader.get().group(group).orElseThrow().acknowledgement().equals("WHEN_SAFE");
        return (waits || running() == 1)
                && nodes.stream()
                        .filter(NodeView::isRunning)
                        .allMatch(node -> node.group(group)
                                .filter(account -> account.leader().equals(leader.map(NodeView::name)))
                                .isPresent());
    }

    /// True if every group is settled.
    public boolean isSettled() {
        return groups().stream().allMatch(this::isSettled);
    }

    /// Every group has a leader.
    private boolean isLed() {
        return groups().stream().allMatch(group -> leader(group).isPresent());
    }

    /// Every group's leader has opened its term: what it had is safe, and it acknowledges.
    public boolean isOpen() {
        return groups().stream()
                .allMatch(group -> leader(group)
                        .flatMap(node -> node.group(group))
                        .map(GroupAccount::changes)
                        .filter(changes ->
                                !changes.isEmpty() && changes.getLast().change().equals("safe"))
                        .isPresent());
    }

    /// Nobody leads some group yet and will soon, without anybody's doing: the nodes that run elect, or the one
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

    /// What the nodes that answer say of the group.
    public List<SwitchTimes.Account> accounts(String group) {
        return nodes.stream()
                .flatMap(node -> node.group(group).stream().map(told -> new SwitchTimes.Account(node.name(), told)))
                .toList();
    }

    /// How many nodes have a process that is not paused.
    public long running() {
        return nodes.stream().filter(NodeView::isRunning).count();
    }

    /// The nodes that answered, and what they said.
    public Map<NodePlan, NodeAccount> told() {
        var told = new LinkedHashMap<NodePlan, NodeAccount>();
        for (var node : nodes) node.account().ifPresent(answer -> told.put(node.plan(), answer));
        return told;
    }
}
