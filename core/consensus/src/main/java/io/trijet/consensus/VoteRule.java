// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// Decides whether to grant a vote (Raft 5.2, 5.4.1) or a pre-vote (Ongaro's thesis, 9.6). Pure.
///
/// Only looks at terms and logs. The caller has already checked whether there is a live leader.
final class VoteRule {
    private VoteRule() {}

    /// `hardState` is the voter's in the requested term: one vote for each term, first come first served.
    static boolean grants(HardState hardState, LogEnd mine, int candidate, RaftMessage.AskVote ask) {
        boolean isCurrent = ask.term() == hardState.term();
        boolean isUpToDate = ask.last().compareTo(mine) >= 0;
        return isCurrent && isUpToDate && hardState.mayVoteFor(candidate);
    }

    static boolean wouldGrant(long term, LogEnd mine, RaftMessage.AskPreVote ask) {
        boolean isNewer = ask.term() > term;
        boolean isUpToDate = ask.last().compareTo(mine) >= 0;
        return isNewer && isUpToDate;
    }

    /// If two members ask each other at the same time one gives way: the one whose log is behind or, with
    /// equal logs, the one with the higher number.
    static boolean givesWay(int self, LogEnd mine, int other, LogEnd theirs) {
        int compared = theirs.compareTo(mine);
        return compared > 0 || (compared == 0 && other < self);
    }
}
