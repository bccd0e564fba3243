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

    /// Returns the time on which a majority of the members' clocks agree; empty if there is no majority of at least
    /// two. The result is this node's clock, `own`, if that is in the majority, and otherwise the majority's
    /// median.
    ///
    /// All times are offsets from the local monotonic clock. `members` is the cluster size, including unreachable
    /// members.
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

    /// Returns true if another member's clock disagrees with this node's, and a member that could break the tie has
    /// not reported its clock yet.
    static boolean isDisputed(long own, Collection<Long> others, int members) {
        return others.size() + 1 < members && isContradicted(own, others);
    }

    /// Returns true if another member's clock disagrees with this node's.
    static boolean isContradicted(long own, Collection<Long> others) {
        return others.stream().anyMatch(other -> Math.abs(other - own) > TOLERANCE_MILLIS);
    }

    /// Returns the median of the given times; empty if there are none or they disagree. Each is a time that another
    /// member has verified against a majority of clocks. A node that cannot do so itself adopts the result.
    static OptionalLong ofKnown(List<Long> origins) {
        var sorted = origins.stream().mapToLong(Long::longValue).sorted().toArray();
        boolean isOne = sorted.length > 0 && sorted[sorted.length - 1] - sorted[0] <= TOLERANCE_MILLIS;
        return isOne ? OptionalLong.of(sorted[sorted.length / 2]) : OptionalLong.empty();
    }
}
