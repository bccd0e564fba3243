// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.site;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// Decides whether a node is slow relative to the others. Pure. See decision 88.
///
/// A node's *cost* is the time that a commit would take if it were the leader. It is compared with the cost that a
/// majority stays within, so at most a minority is slow, and if all nodes are equally slow none is flagged.
final class SlowRule {
    /// A node is slow from this factor and this difference on, and fast again below half of either.
    private static final int FACTOR = 4;
    private static final long MIN_EXCESS_NANOS = 40_000_000L;

    /// Durations in nanoseconds, or `RecentDurations.UNKNOWN`. `tripNanos` is without the usual distance between zones.
    record Peer(long tripNanos, long diskNanos, long costNanos) {}

    /// This node's own measurements, those of the members that report, and the number of all members.
    record Facts(long diskNanos, long loopNanos, List<Peer> peers, int members) {}

    /// `cause` is present if the node is slow. One that is neither slow nor `isFast` stays what it is.
    record Reading(long costNanos, long usualNanos, Optional<SlowCause> cause, boolean isFast) {
        /// The node is short of CPU time while most others are sluggish too, as on a machine that is busy as a whole.
        boolean isContended() {
            return cause.equals(Optional.of(SlowCause.PROCESSOR)) && 2 * usualNanos >= MIN_EXCESS_NANOS;
        }
    }

    private SlowRule() {}

    /// A node that cannot be compared is not held to be slow.
    static Reading read(Facts facts) {
        long disk = Math.max(0, facts.diskNanos);
        long others = kth(
                facts.peers.stream()
                        .filter(peer -> peer.tripNanos != RecentDurations.UNKNOWN)
                        .mapToLong(peer -> peer.tripNanos + Math.max(0, peer.diskNanos)),
                facts.members / 2);
        if (others == RecentDurations.UNKNOWN)
            return new Reading(RecentDurations.UNKNOWN, RecentDurations.UNKNOWN, Optional.empty(), true);
        long cost = Math.max(disk, others) + Math.max(0, facts.loopNanos);
        long usual = kth(LongStream.concat(LongStream.of(cost), costsOfPeers(facts)), facts.members / 2 + 1);
        if (usual == RecentDurations.UNKNOWN) return new Reading(cost, usual, Optional.empty(), true);
        boolean isSlow = cost >= FACTOR * usual && cost - usual >= MIN_EXCESS_NANOS;
        boolean isFast = 2 * cost < FACTOR * usual || 2 * (cost - usual) < MIN_EXCESS_NANOS;
        return new Reading(
                cost, usual, isSlow ? Optional.of(cause(disk, others, facts.loopNanos)) : Optional.empty(), isFast);
    }

    /// The disk of a node that writes nothing may be no faster than this one's.
    private static LongStream costsOfPeers(Facts facts) {
        return facts.peers.stream()
                .filter(peer -> peer.costNanos != RecentDurations.UNKNOWN)
                .mapToLong(peer -> peer.diskNanos == RecentDurations.UNKNOWN
                        ? Math.max(peer.costNanos, facts.diskNanos)
                        : peer.costNanos);
    }

    /// A late event loop lengthens the other two measurements as well.
    private static SlowCause cause(long disk, long others, long loop) {
        if (2 * loop >= Math.max(disk, others)) return SlowCause.PROCESSOR;
        return disk >= others ? SlowCause.DISK : SlowCause.NETWORK;
    }

    /// The `k`th smallest, from 1.
    private static long kth(LongStream values, int k) {
        return k == 0 ? 0 : values.sorted().skip(k - 1).findFirst().orElse(RecentDurations.UNKNOWN);
    }
}
