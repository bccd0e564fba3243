// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;

/// The Raft state machine of one member, without clock, disk, network or threads: events in, effects out. Each member
/// has a permanent number. `VotingConfiguration` defines which members vote.
///
/// Deterministic: the same random numbers and events produce the same effects. Not thread-safe. Time must not go
/// backwards between steps.
public final class Consensus {
    private final RaftMember member;
    private final VoteHandler voteHandler;

    /// Creates the state machine from a member's persisted state. `last` is the end of its log, and `committed` its
    /// commit position. The preferred leader starts with a short election timeout, so that it usually wins a new
    /// shard's first election.
    public Consensus(
            ConsensusConfig config,
            int self,
            VotingConfiguration configuration,
            boolean isPreferred,
            HardState hardState,
            LogEnd last,
            long committed,
            RandomGenerator randomness,
            long nowNanos) {
        if (self < 0 || self >= VotingConfiguration.MAX_NUMBERS)
            throw new IllegalArgumentException(
                    "member number must be 0 to " + (VotingConfiguration.MAX_NUMBERS - 1) + ", was " + self);
        if (last.term() > hardState.term())
            throw new IllegalArgumentException("the saved hard state has term " + hardState.term()
                    + ", but the log has records of term " + last.term() + ": the hard state was lost or is stale");
        var place = new RaftMember.Place(config, self, isPreferred);
        this.member = new RaftMember(place, configuration, hardState, last, committed, randomness, nowNanos);
        this.voteHandler = new VoteHandler(member);
    }

    /// Handles one event and returns what the driver must do, in order. All input comes through this method.
    public List<Effect> step(long nowNanos, Event event) {
        if (member.isFailed()) return List.of();
        member.wakeAt(nowNanos);
        handle(event);
        return member.takeEffects();
    }

    private void handle(Event event) {
        switch (event) {
            case Event.DeadlinePassed _ -> onDeadline();
            case Event.Eligible(boolean canVoteAndLead) -> member.becomeEligible(canVoteAndLead);
            case Event.Behind(boolean isBehind) -> member.setBehind(isBehind);
            case Event.LogEndsAt(var last) -> member.logEndsAt(last);
            case Event.Configured(var configuration) -> member.configure(configuration);
            case Event.Opened(long end) -> onOpened(end);
            case Event.Persisted(long position) -> onPersisted(position);
            case Event.Lost(int other) -> onLost(other);
            case Event.LeaderSeen(int from, long term) -> onLeaderSeen(from, term);
            case Event.TermSeen(int from, long term) -> voteHandler.learn(from, term);
            case Event.Acknowledged reported -> onAcknowledged(reported);
            case Event.Received(int from, boolean counts, var message) -> voteHandler.onMessage(from, counts, message);
            case Event.Zones(var zones) -> onZones(zones);
            case Event.Recovered(var generation) -> member.enter(generation);
            case Event.Transfer(int to) -> onTransfer(to);
            case Event.Read(long token) -> onRead(token);
            case Event.CommittedTo(long position) -> onCommittedTo(position);
        }
    }

    private void onDeadline() {
        if (member.nowNanos() < deadlineNanos()) return;
        if (member.timeouts().wasPaused(deadlineNanos(), member.nowNanos())
                && member.roleState().extendDeadline()) return;
        switch (member.roleState()) {
            case Follower follower -> follower.onDeadline();
            case Candidate candidate -> candidate.onDeadline();
            case Leader leader -> leader.onDeadline();
        }
    }

    private void onZones(List<MemberSet> zones) {
        member.requireTwoOf(zones);
        if (member.roleState() instanceof Leader leader) leader.commit();
    }

    private void onOpened(long end) {
        if (member.roleState() instanceof Leader leader) leader.onOpened(end);
    }

    private void onPersisted(long position) {
        member.persistedTo(position);
        if (member.roleState() instanceof Leader leader) leader.onPersisted(position);
    }

    private void onLost(int other) {
        member.timeouts().lost(other);
        if (member.leaderOfTerm().equals(OptionalInt.of(other)))
            member.timeouts().onLeaderDisconnected();
        switch (member.roleState()) {
            case Follower follower -> follower.onLost(other);
            case Leader leader -> leader.onLost(other);
            case Candidate candidate -> candidate.onLost();
        }
    }

    private void onLeaderSeen(int from, long term) {
        if (term > member.term()) {
            var hardState = new HardState(term, OptionalInt.empty());
            member.enter(hardState, OptionalInt.of(from), "member " + from + " leads");
        } else if (term < member.term()) {
            // Otherwise a deposed leader without followers, which requests no votes, would not learn of the
            // newer term.
            member.send(from, new RaftMessage.Vote(member.term(), false));
        } else {
            onLeaderOfTermSeen(from);
        }
    }

    private void onLeaderOfTermSeen(int from) {
        var known = member.leaderOfTerm();
        if (known.isPresent() && known.getAsInt() != from) {
            member.fail("members " + known.getAsInt() + " and " + from + " are both leaders of term " + member.term());
        } else if (member.roleState() instanceof Follower follower && follower.follows(from)) {
            follower.onContact();
        } else {
            if (known.isPresent()) member.timeouts().onLeaderContact(member.nowNanos());
            long deadlineNanos = member.after(member.timeouts().election());
            member.follow(OptionalInt.of(from), deadlineNanos, "member " + from + " leads");
        }
    }

    private void onAcknowledged(Event.Acknowledged reported) {
        if (reported.term() > member.term()) voteHandler.learn(reported.from(), reported.term());
        else if (reported.term() == member.term() && member.roleState() instanceof Leader leader)
            leader.onAcknowledged(reported);
    }

    private void onTransfer(int to) {
        if (member.roleState() instanceof Leader leader) leader.onTransfer(to);
        else member.emit(new Effect.Unfence("this member is not the leader"));
    }

    private void onRead(long token) {
        if (member.roleState() instanceof Leader leader) leader.onRead(token);
        else member.emit(new Effect.ReadRejected(token));
    }

    private void onCommittedTo(long position) {
        if (!(member.roleState() instanceof Leader)) member.committedTo(position);
    }

    /// Returns the next voting configuration to append in a change to the target voters, `wanted`. Returns empty if
    /// this member is not the leader, or no step is due now. The caller must set the configuration's `end` to the
    /// end of the appended record, and report `Event.Configured`.
    ///
    /// A new leader continues a change in progress, or reverts it if the target is the old set. A leader that is
    /// removed from the voters keeps leading until another is elected, so it should transfer leadership once its
    /// removal is committed.
    public Optional<VotingConfiguration> nextConfiguration(MemberSet wanted) {
        return member.roleState() instanceof Leader leader ? leader.nextConfiguration(wanted) : Optional.empty();
    }

    public VotingConfiguration configuration() {
        return member.configuration();
    }

    /// Returns the leader if it has recently been shown to work. A follower needs a recent message from it, and the
    /// leader itself needs recent responses from a majority.
    ///
    /// The result of `leader()` can be much staler, because election timeouts may grow and non-voters never time
    /// out.
    public OptionalInt workingLeader() {
        long lastContactNanos = switch (member.roleState()) {
            case Follower follower -> follower.lastContactNanos();
            case Candidate _ -> Long.MIN_VALUE;
            case Leader leader -> leader.quorumAckNanos();
        };
        return lastContactNanos > member.nowNanos() - member.config().maxElectionNanos()
                ? leader()
                : OptionalInt.empty();
    }

    /// Returns true if leadership is stable: recently no leader was replaced soon after its election, and no member
    /// was unresponsive for long.
    public boolean isStable(long nowNanos) {
        return member.timeouts().isStable(nowNanos);
    }

    /// Returns the time at which the caller must next call `step` with `DeadlinePassed`; `Long.MAX_VALUE` if
    /// nothing is due.
    public long deadlineNanos() {
        return member.isFailed() ? Long.MAX_VALUE : member.roleState().deadlineNanos();
    }

    public RaftRole role() {
        return member.roleState().role();
    }

    public long term() {
        return member.term();
    }

    /// Returns the leader of the current term, which may be this member; empty if it is unknown.
    public OptionalInt leader() {
        return switch (member.roleState()) {
            case Follower follower -> follower.leader();
            case Candidate _ -> OptionalInt.empty();
            case Leader _ -> OptionalInt.of(member.self());
        };
    }

    public long committed() {
        return member.committed();
    }
}
