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
    /// Clocks that differ by no more agree. Time servers keep them within milliseconds; the rest is for what the
    /// comparison itself can be wrong by.
    static final long TOLERANCE_MILLIS = 1_000;

    private ClockAgreement() {}

    /// The agreed origin: `own` if it is part of the majority, otherwise the median of those that agree. Empty if
    /// no majority of `members` agrees, or if no two clocks do. Unreachable members still
    /// count toward `members`.
    static OptionalLong of(long own, Collection<Long> others, int members) {
        // A cluster's last member is still connected to those that have just left.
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

    /// True if another clock contradicts `own`, and a member that has not reported its clock could still decide.
    static boolean isDisputed(long own, Collection<Long> others, int members) {
        return others.size() + 1 < members
                && others.stream().anyMatch(other -> Math.abs(other - own) > TOLERANCE_MILLIS);
    }

    /// The time that others have from a majority, for a node that has none. Empty if there is none, or if they differ.
    static OptionalLong ofKnown(List<Long> origins) {
        var sorted = origins.stream().mapToLong(Long::longValue).sorted().toArray();
        boolean isOne = sorted.length > 0 && sorted[sorted.length - 1] - sorted[0] <= TOLERANCE_MILLIS;
        return isOne ? OptionalLong.of(sorted[sorted.length / 2]) : OptionalLong.empty();
    }
}
