// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;

/// Chooses the followers that may trail: those whose replicas no acknowledgement waits for, as long as the others make
/// everything safe in time. They receive the log in larger and less frequent appends, which cost them and the leader
/// less.
///
/// Owned by the shard's lane.
final class TrailingFollowers {
    /// A follower that trails gets what is new so long after the append before, at the latest.
    static final long INTERVAL_NANOS = Duration.ofMillis(20).toNanos();
    /// After something was not safe in time, all followers get everything at once for so long.
    private static final long CAUTION_NANOS = Duration.ofSeconds(1).toNanos();

    private final Collection<FollowerReplicator> followers;
    private final CommitRule rule;
    private long checkedNanos;
    private long checkedEnd;
    private long cautiousUntil;
    private boolean isChosen;

    /// `rule` says how many of the followers an acknowledgement waits for. Of equals the first ones are. `followers`
    /// may change.
    TrailingFollowers(Collection<FollowerReplicator> followers, CommitRule rule) {
        this.followers = followers;
        this.rule = rule;
    }

    private int needed() {
        return rule.needed(followers.size());
    }

    /// Called before what the pass wrote is shipped.
    void written(long nowNanos, long safeEnd, long writtenEnd) {
        if (followers.size() <= needed()) return;
        if (nowNanos - checkedNanos >= INTERVAL_NANOS) {
            if (safeEnd < checkedEnd) beCautious(nowNanos);
            checkedNanos = nowNanos;
            checkedEnd = writtenEnd;
        }
        if (!isChosen && nowNanos >= cautiousUntil) choose();
    }

    /// A follower joined, left or is slow: a trailing follower may be needed now.
    void beCautious(long nowNanos) {
        cautiousUntil = nowNanos + CAUTION_NANOS;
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
