// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

/// The candidate role: requests votes, or first pre-votes (`isBinding` false), to become the leader of `term`.
///
/// In the pre-vote phase the member stays in the term before `term`, so it disrupts no other member, and repeats the
/// request until a majority has responded. A real election advances the member to `term` and is attempted once.
final class Candidate implements RoleState {
    private final RaftMember member;
    private final boolean isBinding;
    private final long term;
    private final boolean leaderIsGone;
    /// The members that granted their votes, this one included.
    private MemberSet granted;

    private long deadlineNanos;

    private Candidate(RaftMember member, boolean isBinding, long term, boolean leaderIsGone) {
        this.member = member;
        this.isBinding = isBinding;
        this.term = term;
        this.leaderIsGone = leaderIsGone;
        this.granted = MemberSet.of(member.self());
        // A real vote requires a disk write, which is worth waiting for once a majority has granted pre-votes.
        this.deadlineNanos = member.after(
                isBinding ? member.timeouts().election() : member.config().retry());
    }

    static Candidate forPreVotes(RaftMember member, boolean leaderIsGone) {
        return new Candidate(member, false, member.term() + 1, leaderIsGone);
    }

    static Candidate forVotes(RaftMember member) {
        return new Candidate(member, true, member.term(), false);
    }

    RaftMessage.AskPreVote preVoteRequest() {
        return new RaftMessage.AskPreVote(term, member.last(), leaderIsGone);
    }

    boolean leaderIsGone() {
        return leaderIsGone;
    }

    boolean isBinding() {
        return isBinding;
    }

    long term() {
        return term;
    }

    boolean hasVoteFrom(int other) {
        return granted.contains(other);
    }

    /// Records a granted vote, and returns true if the granted votes form a majority.
    boolean recordGrantedVote(int from) {
        assert term == member.term() + (isBinding ? 0 : 1)
                : role() + " for term " + term + " counts a vote in term " + member.term();
        granted = granted.with(from);
        return isWon();
    }

    boolean isWon() {
        return member.configuration().isMajority(granted);
    }

    void onDeadline() {
        if (isBinding) member.startPreVote(leaderIsGone, "did not win the election");
        else member.retryPreVote(this);
    }

    /// Shortens the deadline after a rejected vote, because the election may be split.
    void onRejectedVote() {
        deadlineNanos = Math.min(deadlineNanos, member.after(member.timeouts().retry()));
    }

    /// Called when a connection is lost, possibly along with a vote request or response. Caps the wait at the
    /// configured election timeout, ignoring any adaptive increase.
    void onLost() {
        deadlineNanos = Math.min(deadlineNanos, member.after(member.config().election()));
    }

    @Override
    public RaftRole role() {
        return isBinding ? new RaftRole.Candidate() : new RaftRole.PreCandidate();
    }

    @Override
    public long deadlineNanos() {
        return deadlineNanos;
    }

    @Override
    public boolean hasLiveLeader() {
        return false;
    }

    @Override
    public boolean isLeaderGone() {
        return leaderIsGone;
    }

    @Override
    public boolean extendDeadline() {
        if (isBinding) deadlineNanos = member.after(member.config().retry());
        return isBinding;
    }
}
