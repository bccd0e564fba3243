// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.Replication;
import io.trijet.replication.ReplicationView.ReplicaView;
import io.trijet.shard.ShardContext;
import java.util.List;
import java.util.Optional;

/// Chooses the replica that a consumer should pull from next (`suggestWhichBrokerId`: 0 is the leader, otherwise a
/// node's number + 1).
///
/// A leader keeps its consumers while they read recent messages. A consumer far behind the end, whose data is no longer
/// in memory, is redirected to an in-sync follower; the follower redirects it back once it is near the end.
///
/// A consumer refreshes its routes only every 30 s, and until then id 0 means the previous leader to it. So it is
/// redirected to the new leader by that node's own id, and stays there while the previous leader cannot serve it.
///
/// Owned by the shard's lane.
final class ReplicaAdvice {
    static final long LEADER = 0;
    /// How long a consumer may still have routes from before this node became the leader.
    private static final long OLD_ROUTES_NANOS = 60_000_000_000L;

    private static final long REFRESH_NANOS = 1_000_000_000L;

    private final NodeConfig config;
    private final Replication replication;
    private final Clock clock;
    private final long farBehindBytes;
    private List<Long> followers = List.of();
    private long refreshedNanos;
    private boolean hasRefreshed;
    private Optional<NodeId> formerLeader = Optional.empty();
    private long tookOverNanos;

    ReplicaAdvice(ShardContext context, Replication replication) {
        config = context.config();
        this.replication = replication;
        clock = context.clock();
        farBehindBytes = context.config().limits().get(Limit.FOLLOWER_READ_BYTES);
    }

    void leadership(Leadership leadership) {
        switch (leadership) {
            case Leadership.Leading _ -> tookOverNanos = clock.nanos();
            case Leadership.Following following ->
                formerLeader = following.leader().or(() -> formerLeader);
        }
    }

    /// Returns the broker id to suggest to a consumer that reads or waits at `position`, in a log that ends at
    /// `end`.
    long forReaderAt(long position, long end, PendingPull pulling) {
        // On another connection, the consumer would be moved to the reset offset again.
        if (pulling.sinceReset != null) return LEADER;
        // An offset under validation is trusted only on this connection.
        long behind = pulling.isTrusted ? 0 : end - position;
        return switch (replication.leadership()) {
            case Leadership.Leading _ -> behind > farBehindBytes ? anyFollower(pulling.queue.queueId()) : here(pulling);
            case Leadership.Following following ->
                following.leader().isPresent() && behind <= farBehindBytes / 2 ? LEADER : ownId();
        };
    }

    /// Returns the broker id to suggest when this replica cannot serve the pull: another replica's, or this one's
    /// if there is no other.
    long elsewhere(PendingPull pulling) {
        return switch (replication.leadership()) {
            case Leadership.Leading _ -> anyFollower(pulling.queue.queueId());
            case Leadership.Following following ->
                pulling.isForLeader()
                        ? following
                                .leader()
                                .map(leader -> id(config.numberOf(leader)))
                                .orElseGet(this::another)
                        : following.leader().isPresent() ? LEADER : ownId();
        };
    }

    /// Returns the id of another live replica, if any, for use while there is no leader. The consumer can reach the
    /// next leader from there.
    private long another() {
        return replication.view().replicas().stream()
                .filter(replica -> !replica.node().equals(config.self()) && replica.state() == MemberHealth.State.ALIVE)
                .findFirst()
                .map(replica -> id(config.numberOf(replica.node())))
                .orElse(ownId());
    }

    /// Returns the broker id by which the consumer knows this node, the leader. That is normally 0, but shortly
    /// after an election the consumer's route may still list this node under its follower id.
    private long here(PendingPull pulling) {
        boolean mayBeOld = formerLeader.isPresent()
                && !pulling.hasRouteToLeader()
                && clock.nanos() - tookOverNanos < OLD_ROUTES_NANOS;
        if (!mayBeOld) return LEADER;
        boolean isFormerInSync = inSync().contains(id(config.numberOf(formerLeader.orElseThrow())));
        return isFormerInSync ? LEADER : ownId();
    }

    private long anyFollower(int queueId) {
        var known = inSync();
        return known.isEmpty() ? LEADER : known.get(queueId % known.size());
    }

    /// Returns the broker ids of the in-sync followers, cached for up to a second.
    private List<Long> inSync() {
        long now = clock.nanos();
        if (!hasRefreshed || now - refreshedNanos >= REFRESH_NANOS) {
            hasRefreshed = true;
            refreshedNanos = now;
            followers = replication.view().replicas().stream()
                    .filter(this::isFollowerInSync)
                    .map(replica -> id(config.numberOf(replica.node())))
                    .toList();
        }
        return followers;
    }

    private boolean isFollowerInSync(ReplicaView replica) {
        return !replica.node().equals(config.self()) && replica.inSync() && replica.state() == MemberHealth.State.ALIVE;
    }

    private long ownId() {
        return id(config.numberOf(config.self()));
    }

    private static long id(int number) {
        return number + 1L;
    }
}
