// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.clock;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/// Finds the time on which a majority of the cluster's members agree. Pure.
///
/// Clocks are compared by their origins: the time that each shows when this node's monotonic clock is at 0.
final class ClockAgreement {
    /// The maximum difference between clocks that agree. Time servers keep clocks within milliseconds; the
    /// remainder allows for measurement error.
    static final long TOLERANCE_MILLIS = 1_000;

    private ClockAgreement() {}

    /// Returns the clock on which a majority agrees, as an offset from the local monotonic clock. This is `own` if
    /// it is part of the majority, and otherwise the median of the agreeing clocks. Empty unless a majority of
    /// `members`, and at least two, agree. `members` includes unreachable members.
    static OptionalLong of(long own, Collection<Long> others, int members) {
        // Require two clocks, because a cluster's last member may still be connected to nodes that were just
        // removed.
        int majority = Math.max(2, members / 2 + 1);
        long[] origins = LongStream.concat(LongStream.of(own), others.stream().mapToLong(Long::longValue))
                .sorted()
                .toArray();
        var agreed = OptionalLong.empty();
        for (int first = 0; first + majority <= origins.length; first++) {
            long[] near = Arrays.copyOfRange(origins, first, first + majority);
            if (near[majority - 1] - near[0] > TOLERANCE_MILLIS) continue;
            if (near[0] <= own && own <= near[majority - 1]) return OptionalLong.of(own);
            agreed = OptionalLong.of(near[majority / 2]);
        }
        return agreed;
    }

    /// Returns true if another member's clock disagrees with `own`, and some member has yet to report its clock and
    /// could resolve the disagreement.
    static boolean isDisputed(long own, Collection<Long> others, int members) {
        return others.size() + 1 < members
                && others.stream().anyMatch(other -> Math.abs(other - own) > TOLERANCE_MILLIS);
    }

    /// Returns the median of the majority-confirmed times that other members report, for a node that has no such
    /// time itself. Empty if none was reported, or if they disagree.
    static OptionalLong ofKnown(List<Long> origins) {
        var sorted = origins.stream().mapToLong(Long::longValue).sorted().toArray();
        boolean isOne = sorted.length > 0 && sorted[sorted.length - 1] - sorted[0] <= TOLERANCE_MILLIS;
        return isOne ? OptionalLong.of(sorted[sorted.length / 2]) : OptionalLong.empty();
    }
}
