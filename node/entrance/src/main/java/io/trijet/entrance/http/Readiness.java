// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.broker.view.NodeView;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.ReplicationView;
import io.trijet.replication.ReplicationView.ReplicaView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Decides from a node's latest view whether it is ready. Pure.
///
/// Ready means that clients may be sent here, and that another node may be stopped. So every shard must have a
/// leader that this node knows, and this node must have been in sync in each shard since it started. A short
/// election changes nothing: requests wait for the next leader.
final class Readiness {
    /// Longest time of an election between running nodes.
    static final Duration ELECTION = Duration.ofSeconds(2);

    private Readiness() {}

    /// Reasons why the node is not ready, each with what to do; empty if it is. `leaderless` are the shards
    /// without a leader for longer than an election takes, `trouble` is any other reason that clients cannot
    /// connect.
    static List<String> reasons(Optional<NodeView> view, Set<String> leaderless, Optional<String> trouble) {
        if (view.isEmpty()) return List.of(trouble.orElse("the log is being recovered: wait"));
        var known = view.get();
        if (known.drained()) return List.of("the node was drained: restart it to serve clients again");
        if (trouble.isPresent() && known.shutBecause().isEmpty()) return List.of(trouble.get());
        var reasons = new ArrayList<String>();
        known.shutBecause().ifPresent(why -> reasons.add("clients are refused: " + why));
        for (var shard : known.shards()) reason(shard.replication(), leaderless).ifPresent(reasons::add);
        if (reasons.isEmpty() && !known.serving())
            return List.of("the node does not serve clients while it starts, catches up or stops: wait");
        return reasons;
    }

    /// The first of the reasons that concern all shards.
    static Optional<String> refusal(Optional<NodeView> view, Optional<String> trouble) {
        boolean isOpen = view.filter(known -> known.serving()
                        && !known.drained()
                        && known.shutBecause().isEmpty())
                .isPresent();
        return isOpen ? trouble : reasons(view, Set.of(), trouble).stream().findFirst();
    }

    private static Optional<String> reason(ReplicationView shard, Set<String> leaderless) {
        boolean isLost = leaderless.contains(shard.shard()) || !shard.hasCaughtUp();
        if (shard.leader().isEmpty() && isLost) return Optional.of(shard.shard() + " has no leader: " + remedy(shard));
        if (shard.hasCaughtUp()) return Optional.empty();
        return Optional.of(shard.shard() + " has not been in sync on this node since it started, "
                + own(shard).lagBytes() + " bytes are missing: wait, and stop no other node meanwhile");
    }

    private static String remedy(ReplicationView shard) {
        if (!shard.recovery().conflict().isEmpty()) return shard.recovery().conflict();
        if (shard.mode() != ReplicationMode.RAFT)
            return "start the node that led it last. Only if that is lost, make another its leader with 'trijet promote"
                    + " NODE'";
        boolean isLearner = own(shard).role().equals("learner");
        if (isLearner && !shard.voters().now().contains(shard.self()))
            return "this node follows it without a vote, and a majority of those that have one elects a leader as soon as"
                    + " they hear each other: start "
                    + new TreeSet<>(shard.voters().now()) + " if they do not run";
        if (isLearner)
            return "this node has no vote, because its data directory is new or was replaced by another. Start all nodes"
                    + " with the data directories that they used last: it gets a vote once those that have one elect a"
                    + " leader. Delete none; if all nodes run and say this, see recovery.md in the documentation";
        var silent = silent(shard);
        if (silent.isEmpty())
            return "this node hears all others, and they elect one as soon as a majority answers in time: if this lasts,"
                    + " the machines or their disks are overloaded";
        return "a majority of its voters elects one as soon as they hear each other. Not heard here: " + silent
                + ". Start them if they do not run; if they do, the machines or the network between them are overloaded."
                + " If a majority is lost for good, see 'trijet recover --help'";
    }

    /// The other nodes that are not known to be alive, and since when.
    private static String silent(ReplicationView shard) {
        return shard.replicas().stream()
                .filter(replica -> !replica.node().equals(shard.self()) && replica.state() != MemberHealth.State.ALIVE)
                .map(replica -> replica.node() + " for " + replica.silentMillis() / 1000 + " s")
                .collect(Collectors.joining(", "));
    }

    private static ReplicaView own(ReplicationView shard) {
        return shard.replicas().stream()
                .filter(replica -> replica.node().equals(shard.self()))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no row of " + shard.self()));
    }
}
