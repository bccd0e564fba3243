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
            case AskPreVote request -> onAskPreVote(from, counts, request);
            case PreVote response -> onPreVote(from, counts, response);
            case AskVote request -> onAskVote(from, counts, request);
            case Vote vote -> onVote(from, counts, vote);
            case TakeOver takeOver -> onTakeOver(from, takeOver);
        }
    }

    private void onAskPreVote(int from, boolean counts, AskPreVote request) {
        // A leader that campaigns for a later term has stepped down, so there is no need to wait for it.
        if (request.term() > member.term() && member.roleState() instanceof Follower follower) follower.onLost(from);
        boolean mayBeGranted =
                member.isEligible() && counts && !member.roleState().hasLiveLeader();
        boolean wouldWin = VoteRule.wouldGrant(member.term(), member.last(), request);
        if (mayBeGranted && wouldWin && yieldTo(from, request)) {
            member.send(from, new PreVote(request.term(), true));
        } else {
            member.send(from, new PreVote(member.term(), false));
            if (mayBeGranted) repeatPreVoteRequest(from, request);
        }
    }

    /// Returns true if this member yields to the pre-candidate `from`. Its own candidacy is then postponed, to
    /// avoid a split vote.
    private boolean yieldTo(int from, AskPreVote request) {
        long retryNanos = member.after(member.timeouts().retry());
        return switch (member.roleState()) {
            case Follower follower -> {
                follower.waitUntil(Math.max(follower.timeoutNanos(), retryNanos));
                yield true;
            }
            case Candidate candidate -> {
                boolean givesWay =
                        !candidate.isBinding() && VoteRule.yieldsTo(member.self(), member.last(), from, request.last());
                if (givesWay) member.follow(OptionalInt.empty(), retryNanos, "yielded to member " + from);
                yield givesWay;
            }
            case Leader _ -> false;
        };
    }

    /// Resends this member's pre-vote request to a peer that has just requested pre-votes itself. That peer has
    /// evidently lost its leader, so it may now grant a request that it rejected before.
    private void repeatPreVoteRequest(int from, AskPreVote request) {
        if (member.roleState() instanceof Candidate candidate
                && !candidate.isBinding()
                && request.term() <= candidate.term()
                && !candidate.hasVoteFrom(from)) member.send(from, candidate.preVoteRequest());
    }

    private void onPreVote(int from, boolean counts, PreVote response) {
        if (!response.granted()) {
            learn(from, response.term());
        } else if (counts
                && member.roleState() instanceof Candidate candidate
                && !candidate.isBinding()
                && response.term() == candidate.term()
                && candidate.recordGrantedVote(from)) {
            member.campaign(false, "won the pre-vote");
        }
    }

    private void onAskVote(int from, boolean counts, AskVote request) {
        long term = member.term();
        if (request.term() < term) {
            member.send(from, new Vote(term, false));
            return;
        }
        boolean isDisturbed = member.roleState().hasLiveLeader() && !request.isTransfer();
        if (isDisturbed) return;
        var current = request.term() > term ? new HardState(request.term(), OptionalInt.empty()) : member.hardState();
        if (request.isTransfer()) member.timeouts().markPlannedChange();
        boolean grants = member.isEligible() && counts && VoteRule.grants(current, member.last(), from, request);
        if (grants) {
            vote(from, request.term());
        } else {
            learn(from, request.term());
        }
        member.send(from, new Vote(request.term(), grants));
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
                && candidate.isBinding()) {
            if (!vote.granted()) candidate.onRejectedVote();
            else if (counts && candidate.recordGrantedVote(from)) member.lead();
        }
    }

    private void onTakeOver(int from, TakeOver takeOver) {
        learn(from, takeOver.term());
        var leader = member.leaderOfTerm();
        boolean isFromLeader = takeOver.term() == member.term() && leader.isPresent() && leader.getAsInt() == from;
        if (isFromLeader && member.isEligible() && !member.isBehind() && !isBusy())
            member.campaign(true, "leadership transfer from member " + from);
    }

    private boolean isBusy() {
        return switch (member.roleState()) {
            case Follower _ -> false;
            case Candidate candidate -> candidate.isBinding();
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
