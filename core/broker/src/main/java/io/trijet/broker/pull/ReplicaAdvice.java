// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.environment.Clock;
import io.trijet.environment.NodeId;
import io.trijet.replication.Leadership;
import io.trijet.replication.MemberHealth;
import io.trijet.replication.Replication;
import io.trijet.replication.ReplicationView.ReplicaView;
import io.trijet.shard.ShardContext;
import io.trijet.shard.config.Limit;
import io.trijet.shard.config.NodeConfig;
import java.util.List;
import java.util.Optional;

/// Chooses the replica that a consumer should ask next (`suggestWhichBrokerId`: 0 is the leader, else a node's
/// number + 1).
///
/// A leader keeps its consumers while they read what was just written. One that reads far behind the end, out
/// of bytes that have left memory, is sent to a follower in sync; the follower sends it back when it has come
/// near the end.
///
/// A consumer asks for new routes every 30 s only. Until then 0 is to it whoever led before. It is sent to the
/// next leader by that node's own number, and stays there while the former one has nothing to give.
///
/// Owned by the shard's lane.
final class ReplicaAdvice {
    static final long LEADER = 0;
    /// As long as a consumer may have routes from before this node took over.
    private static final long OLD_ROUTES_NANOS = 60_000_000_000L;

    private static final long LOOK_NANOS = 1_000_000_000L;

    private final NodeConfig config;
    private final Replication replication;
    private final Clock clock;
    private final long farBehindBytes;
    private List<Long> followers = List.of();
    private long lookedNanos;
    private boolean looked;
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

    /// For a consumer that was just given, or waits for, what lies at `position` of a log that ends at `end`.
    long forReaderAt(long position, long end, PendingPull pulling) {
        long behind = end - position;
        return switch (replication.leadership()) {
            case Leadership.Leading _ -> behind > farBehindBytes ? anyFollower(pulling.queue.queueId()) : here(pulling);
            case Leadership.Following following ->
                following.leader().isPresent() && behind <= farBehindBytes / 2 ? LEADER : ownId();
        };
    }

    /// For a consumer whose bytes are not to be had here: another replica, or this one if there is none.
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

    /// Nobody leads yet: whoever is elected will be reached from there.
    private long another() {
        return replication.view().replicas().stream()
                .filter(replica -> !replica.node().equals(config.self()) && replica.state() == MemberHealth.State.ALIVE)
                .findFirst()
                .map(replica -> id(config.numberOf(replica.node())))
                .orElse(ownId());
    }

    /// This node leads. Whoever did not come for the leader may have come by its number, out of old routes.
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

    /// The followers in sync, as of the last second.
    private List<Long> inSync() {
        long now = clock.nanos();
        if (!looked || now - lookedNanos >= LOOK_NANOS) {
            looked = true;
            lookedNanos = now;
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
