// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import io.trijet.consensus.RaftMessage.AskPreVote;
import io.trijet.consensus.RaftMessage.AskVote;
import io.trijet.consensus.RaftMessage.PreVote;
import io.trijet.consensus.RaftMessage.TakeOver;
import io.trijet.consensus.RaftMessage.Vote;
import java.util.OptionalInt;

/// Handles vote requests, and the responses to this member's own vote requests.
///
/// Owned by `Consensus`. Stateless: all state is in `RaftMember`.
final class VoteHandler {
    private final RaftMember member;

    VoteHandler(RaftMember member) {
        this.member = member;
    }

    void onMessage(int from, boolean counts, RaftMessage message) {
        switch (message) {
            case AskPreVote ask -> onAskPreVote(from, counts, ask);
            case PreVote answer -> onPreVote(from, counts, answer);
            case AskVote ask -> onAskVote(from, counts, ask);
            case Vote vote -> onVote(from, counts, vote);
            case TakeOver takeOver -> onTakeOver(from, takeOver);
        }
    }

    private void onAskPreVote(int from, boolean counts, AskPreVote ask) {
        // A leader that campaigns for a later term has stepped down, so there is no need to wait for it.
        if (ask.term() > member.term() && member.roleState() instanceof Follower follower) follower.onLost(from);
        boolean mayBeGranted =
                member.isEligible() && counts && !member.roleState().isLed();
        boolean wouldWin = VoteRule.wouldGrant(member.term(), member.last(), ask);
        if (mayBeGranted && wouldWin && standBackFor(from, ask)) {
            member.send(from, new PreVote(ask.term(), true));
        } else {
            member.send(from, new PreVote(member.term(), false));
            if (mayBeGranted) askBack(from, ask);
        }
    }

    /// Returns true if this member yields to the pre-candidate `from`. Its own candidacy is then postponed, to
    /// avoid a split vote.
    private boolean standBackFor(int from, AskPreVote ask) {
        long retryNanos = member.after(member.timeouts().retry());
        return switch (member.roleState()) {
            case Follower follower -> {
                follower.waitUntil(Math.max(follower.deadlineNanos(), retryNanos));
                yield true;
            }
            case Candidate candidate -> {
                boolean givesWay =
                        !candidate.isReal() && VoteRule.givesWay(member.self(), member.last(), from, ask.last());
                if (givesWay) member.follow(OptionalInt.empty(), retryNanos, "yielded to member " + from);
                yield givesWay;
            }
            case Leader _ -> false;
        };
    }

    /// Repeats this member's pre-vote request to `from`, which has no leader now and may grant what it rejected
    /// before.
    private void askBack(int from, AskPreVote ask) {
        if (member.roleState() instanceof Candidate candidate
                && !candidate.isReal()
                && ask.term() <= candidate.term()
                && !candidate.hasYesOf(from)) member.send(from, candidate.askPreVote());
    }

    private void onPreVote(int from, boolean counts, PreVote answer) {
        if (!answer.granted()) {
            learn(from, answer.term());
        } else if (counts
                && member.roleState() instanceof Candidate candidate
                && !candidate.isReal()
                && answer.term() == candidate.term()
                && candidate.onYes(from)) {
            member.campaign(false, "won the pre-vote");
        }
    }

    private void onAskVote(int from, boolean counts, AskVote ask) {
        long term = member.term();
        if (ask.term() < term) {
            member.send(from, new Vote(term, false));
            return;
        }
        boolean isDisturbed = member.roleState().isLed() && !ask.isTransfer();
        if (isDisturbed) return;
        var current = ask.term() > term ? new HardState(ask.term(), OptionalInt.empty()) : member.hardState();
        if (ask.isTransfer()) member.timeouts().excuse();
        boolean grants = member.isEligible() && counts && VoteRule.grants(current, member.last(), from, ask);
        if (grants) {
            vote(from, ask.term());
        } else {
            learn(from, ask.term());
        }
        member.send(from, new Vote(ask.term(), grants));
    }

    private void vote(int candidate, long term) {
        var hardState = new HardState(term, OptionalInt.of(candidate));
        String why = "voted for member " + candidate;
        if (term > member.term()) member.enter(hardState, OptionalInt.empty(), why);
        else if (!member.hardState().equals(hardState)) member.save(hardState);
        long deadlineNanos = member.after(member.timeouts().election());
        switch (member.roleState()) {
            case Follower follower -> follower.waitUntil(deadlineNanos);
            case Candidate _ -> member.follow(OptionalInt.empty(), deadlineNanos, why);
            case Leader _ -> throw new AssertionError("a leader voted for another member in term " + term);
        }
    }

    private void onVote(int from, boolean counts, Vote vote) {
        if (vote.term() > member.term()) {
            learn(from, vote.term());
        } else if (vote.term() == member.term()
                && member.roleState() instanceof Candidate candidate
                && candidate.isReal()) {
            if (!vote.granted()) candidate.onRejectedVote();
            else if (counts && candidate.onYes(from)) member.lead();
        }
    }

    private void onTakeOver(int from, TakeOver takeOver) {
        learn(from, takeOver.term());
        var leader = member.leaderOfTerm();
        boolean isFromLeader = takeOver.term() == member.term() && leader.isPresent() && leader.getAsInt() == from;
        if (isFromLeader && member.isEligible() && !isBusy())
            member.campaign(true, "leadership transfer from member " + from);
    }

    private boolean isBusy() {
        return switch (member.roleState()) {
            case Follower _ -> false;
            case Candidate candidate -> candidate.isReal();
            case Leader _ -> true;
        };
    }

    void learn(int from, long term) {
        if (term > member.term())
            member.enter(
                    new HardState(term, OptionalInt.empty()),
                    OptionalInt.empty(),
                    "received term " + term + " from member " + from);
    }
}
