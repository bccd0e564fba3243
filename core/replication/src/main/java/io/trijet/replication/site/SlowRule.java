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
    /// The factor by which a node's commit time must exceed the cluster's typical one for the node to count as
    /// slow. The difference must also be at least `MIN_EXCESS_NANOS`. The node counts as fast again below half of
    /// either threshold.
    private static final int FACTOR = 4;
    private static final long MIN_EXCESS_NANOS = 40_000_000L;

    /// Another member's measurements in nanoseconds, or `RecentDurations.UNKNOWN`. `tripNanos` excludes the
    /// baseline latency between zones.
    record Peer(long tripNanos, long diskNanos, long costNanos) {}

    /// This node's own measurements, those of the members that report, and the number of all members.
    record Facts(long diskNanos, long loopNanos, List<Peer> peers, int members) {}

    /// The result of comparing this node's commit time with the other nodes'. `cause` is present if the node is
    /// slow, and `isFast` is true if it clearly is not. In between, the node keeps its previous state.
    record Reading(long costNanos, long usualNanos, Optional<SlowCause> cause, boolean isFast) {
        /// Returns true if the node is short of CPU time while most others are also slow, as on an overloaded
        /// shared machine.
        boolean isContended() {
            return cause.equals(Optional.of(SlowCause.PROCESSOR)) && 2 * usualNanos >= MIN_EXCESS_NANOS;
        }
    }

    private SlowRule() {}

    /// Compares this node with the others. It counts as fast if there are too few measurements.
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

    /// Returns the peers' commit times. The unmeasured disk of an idle peer is assumed to be as slow as the local
    /// one.
    private static LongStream costsOfPeers(Facts facts) {
        return facts.peers.stream()
                .filter(peer -> peer.costNanos != RecentDurations.UNKNOWN)
                .mapToLong(peer -> peer.diskNanos == RecentDurations.UNKNOWN
                        ? Math.max(peer.costNanos, facts.diskNanos)
                        : peer.costNanos);
    }

    /// Returns the main cause of this node's slowness. Event loop lag takes precedence, because it also inflates
    /// the measured disk and network latencies.
    private static SlowCause cause(long disk, long others, long loop) {
        if (2 * loop >= Math.max(disk, others)) return SlowCause.PROCESSOR;
        return disk >= others ? SlowCause.DISK : SlowCause.NETWORK;
    }

    /// Returns the `k`th smallest value, counting from 1.
    private static long kth(LongStream values, int k) {
        return k == 0 ? 0 : values.sorted().skip(k - 1).findFirst().orElse(RecentDurations.UNKNOWN);
    }
}
