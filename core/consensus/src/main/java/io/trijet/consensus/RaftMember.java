// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;

/// State of one Raft member that is independent of its role: hard state, end of the log, and role changes.
///
/// Owned by `Consensus`. Every change of hard state or role goes through this class, so that each emits its effect: the
/// hard state is saved before any message that depends on it, and role changes are reported.
final class RaftMember {
    /// The settings of a member that never change.
    record Place(ConsensusConfig config, int self, boolean isPreferred) {}

    private final Place place;
    private final RandomGenerator randomness;
    private final ElectionTimeouts timeouts;
    private List<Effect> effects = new ArrayList<>();
    private long nowNanos;
    private HardState hardState;
    private VotingConfiguration configuration;
    private List<MemberSet> zones = List.of();
    private LogEnd last;
    /// A lower bound on the log's end position, used to detect truncation. It may exceed `last`, which is not
    /// updated on every append.
    private long reached;
    private long persisted;
    private long committed;
    private boolean isEligible;
    private boolean wasEligible;
    private boolean isBehind;
    private boolean isFailed;
    /// The leader of the current term, once known. Retained when this member no longer follows it.
    private OptionalInt leaderOfTerm = OptionalInt.empty();

    private RoleState roleState;

    RaftMember(
            Place place,
            VotingConfiguration configuration,
            HardState hardState,
            LogEnd last,
            long committed,
            RandomGenerator randomness,
            long nowNanos) {
        this.place = place;
        this.configuration = configuration;
        this.hardState = hardState;
        this.last = last;
        this.reached = last.position();
        this.committed = committed;
        this.randomness = randomness;
        this.timeouts = new ElectionTimeouts(place.config());
        this.nowNanos = nowNanos;
        this.roleState = new Follower(this, OptionalInt.empty(), after(config().election()));
    }

    // State.

    ConsensusConfig config() {
        return place.config();
    }

    ElectionTimeouts timeouts() {
        return timeouts;
    }

    int self() {
        return place.self();
    }

    VotingConfiguration configuration() {
        return configuration;
    }

    /// Returns the members of each zone if a commit requires two zones; otherwise an empty list.
    List<MemberSet> zones() {
        return zones;
    }

    long nowNanos() {
        return nowNanos;
    }

    long term() {
        return hardState.term();
    }

    HardState hardState() {
        return hardState;
    }

    LogEnd last() {
        return last;
    }

    long persisted() {
        return persisted;
    }

    long committed() {
        return committed;
    }

    boolean isEligible() {
        return isEligible;
    }

    boolean isBehind() {
        return isBehind;
    }

    void setBehind(boolean now) {
        isBehind = now;
    }

    /// Returns true if this member may request votes. A member that is being removed from the voters must still
    /// campaign until it knows that its removal is committed: its log may be the only one that a majority would
    /// elect.
    boolean mayCampaign() {
        boolean isInForce = configuration.end() <= committed;
        return isEligible && (configuration.contains(self()) || !isInForce);
    }

    boolean isFailed() {
        return isFailed;
    }

    OptionalInt leaderOfTerm() {
        return leaderOfTerm;
    }

    RoleState roleState() {
        return roleState;
    }

    // Time and effects.

    void wakeAt(long nowNanos) {
        assert nowNanos >= this.nowNanos : "time went backwards from " + this.nowNanos + " to " + nowNanos;
        this.nowNanos = nowNanos;
    }

    /// Returns the current time plus a random timeout from `range`.
    long after(ConsensusConfig.Range range) {
        return nowNanos + randomness.nextLong(range.minNanos(), range.maxNanos() + 1);
    }

    long afterLostLeader() {
        return nowNanos + randomness.nextLong(config().lostLeaderNanos() + 1);
    }

    void emit(Effect effect) {
        assert !isFailed || effect instanceof Effect.Fail : "a failed member emits " + effect;
        effects.add(effect);
    }

    void send(int to, RaftMessage message) {
        emit(new Effect.Send(to, message));
    }

    private void sendToOthers(RaftMessage message) {
        configuration.all().without(self()).stream().forEach(other -> send(other, message));
    }

    List<Effect> takeEffects() {
        if (effects.isEmpty()) return List.of();
        var taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    void fail(String why) {
        isFailed = true;
        emit(new Effect.Fail(why));
    }

    // The log.

    void logEndsAt(LogEnd end) {
        assert end.term() <= term() : "the log ends in term " + end.term() + ", but the current term is " + term();
        long position = end.position();
        boolean isTruncated = position < reached;
        if (isTruncated && roleState instanceof Leader) {
            fail("the log of the leader of term " + term() + " was truncated from " + reached + " to " + position);
        } else if (isTruncated && isEligible && position < committed) {
            fail("the log was truncated to " + position + ", but everything below " + committed + " is committed");
        } else {
            last = end;
            reached = position;
            persisted = Math.min(persisted, position);
        }
    }

    /// Applies a new voting configuration. A follower that becomes a voter starts its election timeout now.
    void configure(VotingConfiguration newer) {
        boolean couldCampaign = mayCampaign();
        configuration = newer;
        if (!couldCampaign && mayCampaign() && roleState instanceof Follower follower)
            follower.waitUntil(after(timeouts.election()));
    }

    void requireTwoOf(List<MemberSet> newer) {
        zones = newer;
    }

    void persistedTo(long position) {
        persisted = position;
    }

    /// Advances the leader's commit position and emits `Effect.Commit`.
    void commit(long position) {
        assert roleState instanceof Leader : roleState.role() + " commits " + position + " in term " + term();
        assert position > committed : "commit would go from " + committed + " to " + position;
        committedTo(position);
        emit(new Effect.Commit(position));
    }

    void committedTo(long position) {
        committed = Math.max(committed, position);
        reached = Math.max(reached, position);
    }

    // Terms and roles.

    void becomeEligible(boolean canVoteAndLead) {
        if (canVoteAndLead == isEligible) return;
        isEligible = canVoteAndLead;
        if (!(roleState instanceof Follower follower)) {
            timeouts.markPlannedChange();
            stepDown("currently not eligible to vote or lead");
        } else if (isEligible) {
            boolean isFirst =
                    !wasEligible && place.isPreferred() && follower.leader().isEmpty();
            follower.waitUntil(after(isFirst ? config().first() : config().election()));
            wasEligible = true;
        }
    }

    /// Becomes a follower in the current term.
    void follow(OptionalInt leader, long deadlineNanos, String why) {
        if (leader.isPresent()) recordLeader(leader.getAsInt());
        change(new Follower(this, leader, deadlineNanos), why);
    }

    private void recordLeader(int leader) {
        assert leaderOfTerm.orElse(leader) == leader
                : "term " + term() + " has the leaders " + leaderOfTerm + " and " + leader;
        if (leaderOfTerm.isEmpty()) timeouts.onLeaderKnown(nowNanos);
        leaderOfTerm = OptionalInt.of(leader);
    }

    /// Becomes a follower without a leader, in the same term.
    void stepDown(String why) {
        follow(OptionalInt.empty(), deadlineAfter(), why);
    }

    /// Ends the current term, and becomes a follower in a newer one.
    void enter(HardState newer, OptionalInt leader, String why) {
        assert newer.term() > term() : "term would go from " + term() + " to " + newer.term();
        endTerm();
        long deadlineNanos = leader.isPresent() ? after(timeouts.election()) : deadlineAfter();
        save(newer);
        follow(leader, deadlineNanos, why);
    }

    /// Applies a forced recovery, after which the recovering member is at first the only voter.
    void enter(Generation generation) {
        configuration = generation.founders();
        committed = 0;
        reached = last.position();
        timeouts.markPlannedChange();
        var first = new HardState(generation.firstTerm(), OptionalInt.empty());
        enter(first, OptionalInt.empty(), "forced recovery " + generation.number());
        if (roleState instanceof Follower follower) follower.waitUntil(after(config().first()));
    }

    private void endTerm() {
        if (leaderOfTerm.isPresent())
            timeouts.onLeaderReplaced(leaderOfTerm.getAsInt(), !roleState.isLeaderGone(), nowNanos);
        else timeouts.onLeaderlessTerm(nowNanos);
        leaderOfTerm = OptionalInt.empty();
    }

    /// Returns the election deadline for becoming a follower with no known leader. A former leader waits a full
    /// timeout, and a former candidate only a short backoff. A follower keeps its deadline, so that other members
    /// cannot delay its candidacy by raising the term.
    private long deadlineAfter() {
        return switch (roleState) {
            case Follower follower -> isEligible ? follower.timeoutNanos() : after(config().election());
            case Candidate _ -> after(timeouts.retry());
            case Leader _ -> after(config().election());
        };
    }

    void save(HardState newer) {
        assert newer.canSucceed(hardState) : "hard state would go from " + hardState + " to " + newer;
        hardState = newer;
        emit(new Effect.SaveHardState(newer));
    }

    void startPreVote(boolean leaderIsGone, String why) {
        var candidate = Candidate.forPreVotes(this, leaderIsGone);
        change(candidate, why);
        requestPreVotes(candidate);
    }

    /// Starts the next round of pre-votes.
    void retryPreVote(Candidate before) {
        var candidate = Candidate.forPreVotes(this, before.leaderIsGone());
        roleState = candidate;
        requestPreVotes(candidate);
    }

    private void requestPreVotes(Candidate candidate) {
        sendToOthers(candidate.preVoteRequest());
        if (candidate.isWon()) campaign(false, "this member is the only voter");
    }

    void campaign(boolean isTransfer, String why) {
        assert isEligible : "campaigns without being eligible";
        if (isTransfer) timeouts.markPlannedChange();
        endTerm();
        save(new HardState(term() + 1, OptionalInt.of(self())));
        var candidate = Candidate.forVotes(this);
        change(candidate, why);
        sendToOthers(new RaftMessage.AskVote(term(), last, isTransfer));
        if (candidate.isWon()) lead();
    }

    void lead() {
        assert roleState instanceof Candidate candidate && candidate.isBinding() && candidate.isWon()
                : roleState.role() + " has not won term " + term() + " in " + configuration;
        assert hardState.votedFor().equals(OptionalInt.of(self())) : "member " + self() + " leads with " + hardState;
        recordLeader(self());
        int majority = Quorum.majority(configuration.next().size());
        change(new Leader(this), "elected by a majority of " + majority);
    }

    private void change(RoleState next, String why) {
        assert isEligible || next instanceof Follower
                : "an ineligible member becomes " + next.role() + " in term " + term();
        var before = roleState;
        roleState = next;
        emit(new Effect.ChangeRole(next.role(), term(), why));
        if (before instanceof Leader leader) leader.end();
    }
}
