// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.watch;

import io.trijet.api.answer.NodeAccount.GroupAccount;
import io.trijet.api.answer.NodeAccount.ReplicaAccount;
import io.trijet.harness.cluster.ClusterPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Builds the displayed state of a shard from its nodes' reports. Each row comes from the best-informed source and
/// carries its age. Pure.
public final class GroupRule {
    private GroupRule() {}

    public static List<State.Group> groups(ClusterSnapshot snapshot) {
        if (snapshot.plan().isEmpty()) return List.of();
        var plan = snapshot.plan().get();
        return snapshot.groups().stream()
                .map(group -> group(snapshot, plan, group))
                .toList();
    }

    private static State.Group group(ClusterSnapshot snapshot, ClusterPlan plan, String group) {
        var leader = leader(snapshot, group);
        var account = leader.or(() -> longest(snapshot, group)).flatMap(node -> node.group(group));
        var replicas = new ArrayList<State.Replica>();
        for (var node : snapshot.nodes()) replicas.add(replica(snapshot, node, group, leader));
        return new State.Group(
                group,
                plan.mode().word(),
                leader.map(ClusterSnapshot.Node::name).orElse(null),
                snapshot.terms().getOrDefault(group, 0L),
                account.map(GroupAccount::end).orElse(0L),
                account.map(GroupAccount::safeEnd).orElse(0L),
                plan.preferred(group).orElse(null),
                plan.mode().electsLeaders(),
                replicas);
    }

    /// While nobody leads: who knows the most to be safe, of those that ever said anything.
    private static Optional<ClusterSnapshot.Node> longest(ClusterSnapshot snapshot, String group) {
        return snapshot.nodes().stream()
                .filter(node -> node.group(group).isPresent())
                .max(Comparator.comparingLong(
                        node -> node.group(group).orElseThrow().safeEnd()));
    }

    private static State.Replica replica(
            ClusterSnapshot snapshot, ClusterSnapshot.Node node, String group, Optional<ClusterSnapshot.Node> leader) {
        boolean answers = snapshot.answers(node);
        var own = node.group(group);
        var leading = leader.flatMap(at -> at.group(group));
        var ownRow = own.flatMap(account -> account.replica(node.name()));
        var told = leading.flatMap(account -> account.replica(node.name()));
        // A node's own report is more recent than the leader's view of it. For an unresponsive node both are
        // stale, and the longer log is the more recent.
        var best = answers && ownRow.isPresent() ? ownRow : longer(ownRow, told);
        long end = leading.map(GroupAccount::end).orElse(0L);
        boolean isCrowned = leader.filter(node::equals).isPresent();
        return new State.Replica(
                node.name(),
                // A node that claims leadership but is not the recognized leader has not learned of the
                // new leader yet.
                own.filter(account -> answers && (isCrowned || !account.leads()))
                        .map(GroupAccount::role)
                        .orElse(""),
                own.map(GroupAccount::term).orElse(null),
                best.flatMap(ReplicaAccount::end).orElse(null),
                best.flatMap(ReplicaAccount::flushed).orElse(null),
                own.map(GroupAccount::safeEnd).orElse(null),
                told.map(row -> answers
                                ? row.lagBytes().orElse(0L)
                                : Math.max(
                                        0,
                                        end - best.flatMap(ReplicaAccount::end).orElse(0L)))
                        .orElse(null),
                answers && told.flatMap(ReplicaAccount::inSync).orElse(false),
                node.ageMillis(snapshot.atMillis()).orElse(null));
    }

    private static Optional<ReplicaAccount> longer(Optional<ReplicaAccount> one, Optional<ReplicaAccount> other) {
        return Stream.of(one, other)
                .flatMap(Optional::stream)
                .max(Comparator.comparingLong(row -> row.end().orElse(0L)));
    }

    /// The leader of a broker name in one snapshot.
    ///
    /// Only a node that responds now and reports itself as leader in the highest term ever seen. Never an
    /// unresponsive node, a deposed leader that has not noticed yet, or two nodes.
    static Optional<ClusterSnapshot.Node> leader(ClusterSnapshot snapshot, String group) {
        long highest = snapshot.terms().getOrDefault(group, 0L);
        var claiming = snapshot.nodes().stream()
                .filter(snapshot::answers)
                .filter(node -> node.group(group)
                        .filter(row -> row.leads() && row.term() == highest)
                        .isPresent())
                .toList();
        return claiming.size() == 1 ? Optional.of(claiming.getFirst()) : Optional.empty();
    }
}
