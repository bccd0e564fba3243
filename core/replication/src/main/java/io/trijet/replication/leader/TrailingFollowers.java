// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;

/// Chooses the followers that may trail: those whose replicas no acknowledgement waits for, as long as the others
/// commit everything in time. They receive the log in larger and less frequent appends, which cost them and the leader
/// less.
///
/// Owned by the shard's lane.
final class TrailingFollowers {
    /// The maximum interval between batches sent to a follower that is not needed for commits.
    static final long INTERVAL_NANOS = Duration.ofMillis(20).toNanos();
    /// How long all followers receive records without delay after a commit was late.
    private static final long SUSPENSION_NANOS = Duration.ofSeconds(1).toNanos();

    private final Collection<FollowerReplicator> followers;
    private final CommitRule rule;
    private long checkedNanos;
    private long checkedEnd;
    private long suspendedUntil;
    private boolean isChosen;

    /// Creates an instance over a live view of the followers. `rule` determines how many followers a commit needs.
    /// Among equally advanced followers, the last ones in the collection are allowed to lag.
    TrailingFollowers(Collection<FollowerReplicator> followers, CommitRule rule) {
        this.followers = followers;
        this.rule = rule;
    }

    private int needed() {
        return rule.needed(followers.size());
    }

    /// Chooses the followers that may lag because no commit waits for them. Called before newly written records are
    /// sent.
    void written(long nowNanos, long safeEnd, long writtenEnd) {
        if (followers.size() <= needed()) return;
        if (nowNanos - checkedNanos >= INTERVAL_NANOS) {
            if (safeEnd < checkedEnd) suspend(nowNanos);
            checkedNanos = nowNanos;
            checkedEnd = writtenEnd;
        }
        if (!isChosen && nowNanos >= suspendedUntil) choose();
    }

    /// Temporarily sends records to all followers without delay. Called when a follower joins, leaves or is slow,
    /// because a commit may then need any of them.
    void suspend(long nowNanos) {
        suspendedUntil = nowNanos + SUSPENSION_NANOS;
        isChosen = false;
        for (var follower : followers) follower.trail(false);
    }

    private void choose() {
        isChosen = true;
        followers.stream()
                .sorted(Comparator.comparing(FollowerReplicator::counts)
                        .thenComparingLong(FollowerReplicator::onDisk)
                        .reversed())
                .skip(needed())
                .forEach(follower -> follower.trail(true));
    }
}
