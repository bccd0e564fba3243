// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.List;

/// Computes what a majority of a set of voters has reached. Pure; allocates nothing.
///
/// The majority is always computed over all voters; a voter that currently does not count is treated as having reached
/// nothing.
final class Quorum {
    private Quorum() {}

    static int majority(int members) {
        return members / 2 + 1;
    }

    static boolean isMajority(MemberSet granted, MemberSet voters) {
        return voters.countIn(granted) >= majority(voters.size());
    }

    /// Returns the highest value that a majority of `voters` has reached; `Long.MIN_VALUE` if the voters in
    /// `counting` are not a majority. `values` is indexed by member number.
    static long reached(long[] values, MemberSet counting, MemberSet voters) {
        int majority = majority(voters.size());
        long found = Long.MIN_VALUE;
        for (int i = 0; i < voters.size(); i++) {
            long value = values[voters.at(i)];
            if (value > found && countOf(values, counting, voters, value) >= majority) found = value;
        }
        return found;
    }

    /// Returns the highest value that voters in two different zones have reached; `Long.MIN_VALUE` if all voters
    /// are in one zone.
    ///
    /// Even a voter that is suspended after losing its disk counts here. Reinstating it takes a commit, which could
    /// never happen if it were the only voter in the second zone.
    static long reachedInTwo(long[] values, VotingConfiguration voters, List<MemberSet> zones) {
        long first = Long.MIN_VALUE;
        long second = Long.MIN_VALUE;
        for (int z = 0; z < zones.size(); z++) {
            var zone = zones.get(z);
            long best = Long.MIN_VALUE;
            for (int i = 0; i < zone.size(); i++)
                if (voters.contains(zone.at(i))) best = Math.max(best, values[zone.at(i)]);
            second = Math.max(second, Math.min(first, best));
            first = Math.max(first, best);
        }
        return second;
    }

    private static int countOf(long[] values, MemberSet counting, MemberSet voters, long min) {
        int count = 0;
        for (int i = 0; i < voters.size(); i++)
            if (values[voters.at(i)] >= min && counting.contains(voters.at(i))) count++;
        return count;
    }
}
