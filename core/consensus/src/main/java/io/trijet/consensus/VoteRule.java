// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Decides whether to grant a vote (Raft 5.2, 5.4.1) or a pre-vote (Ongaro's thesis, 9.6). Pure.
///
/// Only looks at terms and logs. The caller has already checked whether there is a live leader.
final class VoteRule {
    private VoteRule() {}

    /// Returns true if the vote should be granted: at most one per term, first come, first served. `hardState` is
    /// the voter's state in the requested term.
    static boolean grants(HardState hardState, LogEnd mine, int candidate, RaftMessage.AskVote request) {
        boolean isCurrent = request.term() == hardState.term();
        boolean isUpToDate = request.last().compareTo(mine) >= 0;
        return isCurrent && isUpToDate && hardState.mayVoteFor(candidate);
    }

    static boolean wouldGrant(long term, LogEnd mine, RaftMessage.AskPreVote request) {
        boolean isNewer = request.term() > term;
        boolean isUpToDate = request.last().compareTo(mine) >= 0;
        return isNewer && isUpToDate;
    }

    /// Returns true if this member should give way when it and another request pre-votes at the same time. The one
    /// whose log is behind gives way. If the logs are equal, the one with the higher number does.
    static boolean yieldsTo(int self, LogEnd mine, int other, LogEnd theirs) {
        int compared = theirs.compareTo(mine);
        return compared > 0 || (compared == 0 && other < self);
    }
}
