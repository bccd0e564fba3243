// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.OptionalInt;

/// The follower role: follows a leader, or waits for one.
///
/// Its deadline is the election timeout. A message from the leader or granting a vote resets it, granting a pre-vote
/// extends it, and losing the connection to the leader shortens it.
final class Follower implements RoleState {
    private final RaftMember member;
    private final OptionalInt leader;
    private long lastContactNanos;
    private boolean isLost;
    private long deadlineNanos;

    Follower(RaftMember member, OptionalInt leader, long deadlineNanos) {
        this.member = member;
        this.leader = leader;
        this.lastContactNanos = member.nowNanos();
        this.deadlineNanos = deadlineNanos;
    }

    OptionalInt leader() {
        return leader;
    }

    long lastContactNanos() {
        return lastContactNanos;
    }

    boolean follows(int other) {
        return leader.isPresent() && leader.getAsInt() == other;
    }

    void onContact() {
        lastContactNanos = member.nowNanos();
        isLost = false;
        member.timeouts().onLeaderContact(lastContactNanos);
        deadlineNanos = member.after(member.timeouts().election());
    }

    void onLost(int other) {
        if (!follows(other) && !hasVotedFor(other)) return;
        isLost = true;
        deadlineNanos = Math.min(deadlineNanos, member.afterLostLeader());
    }

    /// Returns true if this member has voted for `other` and knows no leader yet.
    private boolean hasVotedFor(int other) {
        var vote = member.hardState().votedFor();
        return leader.isEmpty() && vote.isPresent() && vote.getAsInt() == other;
    }

    void waitUntil(long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
    }

    void onDeadline() {
        member.startPreVote(isLost, electionReason());
    }

    private String electionReason() {
        if (leader.isEmpty()) return "no leader";
        if (isLost) return "lost the connection to the leader, member " + leader.getAsInt();
        long silentMillis = (member.nowNanos() - lastContactNanos) / 1_000_000;
        return "no message from the leader, member " + leader.getAsInt() + ", for " + silentMillis + " ms";
    }

    @Override
    public RaftRole role() {
        return new RaftRole.Follower(leader);
    }

    /// Returns the end of the election timeout; `Long.MAX_VALUE` if this member may not campaign.
    long timeoutNanos() {
        return member.mayCampaign() ? deadlineNanos : Long.MAX_VALUE;
    }

    /// Lets a member that is behind wait until the timeouts of all others have ended too. It must campaign in the
    /// end, because its log may be the only one that a majority would elect.
    @Override
    public long deadlineNanos() {
        long nanos = timeoutNanos();
        if (nanos == Long.MAX_VALUE || !member.isBehind()) return nanos;
        return nanos + member.timeouts().election().maxNanos();
    }

    @Override
    public boolean hasLiveLeader() {
        boolean isFresh =
                member.nowNanos() - lastContactNanos < member.timeouts().minNanos();
        return leader.isPresent() && isFresh && !isLost;
    }

    @Override
    public boolean isLeaderGone() {
        return isLost;
    }

    @Override
    public boolean extendDeadline() {
        if (leader.isEmpty() || isLost) return false;
        deadlineNanos = member.after(member.config().retry());
        return true;
    }
}
