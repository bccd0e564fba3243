// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.RaftMessage.AskPreVote;
import io.trijet.consensus.RaftMessage.AskVote;
import io.trijet.consensus.RaftMessage.PreVote;
import io.trijet.consensus.RaftMessage.TakeOver;
import io.trijet.consensus.RaftMessage.Vote;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/// Election messages that a well-behaved shard sends rarely or never, received by one of three members.
final class VoteHandlerTest {
    private static final long MILLIS = 1_000_000;

    /// Every wait is the shortest possible.
    private final Consensus member = new Consensus(
            ConsensusConfig.defaults(),
            0,
            VotingConfiguration.ofFirst(3),
            false,
            HardState.EMPTY,
            LogEnd.EMPTY,
            0,
            () -> 0,
            0);

    private long nowNanos;

    private List<Effect> step(Event event) {
        return member.step(nowNanos, event);
    }

    private List<Effect> receive(int from, RaftMessage message) {
        return step(new Event.Received(from, true, message));
    }

    private List<Effect> hearStranger(RaftMessage message) {
        return step(new Event.Received(2, false, message));
    }

    private void timeOut() {
        nowNanos = member.deadlineNanos();
        step(new Event.DeadlinePassed());
    }

    private void campaign() {
        timeOut();
        receive(1, new PreVote(member.term() + 1, true));
        assertThat(member.role()).isEqualTo(new RaftRole.Candidate());
    }

    private void mayVote() {
        step(new Event.Eligible(true));
    }

    @Test
    void pre_votes_and_votes_from_an_unrecognized_member_do_not_count() {
        mayVote();
        timeOut();
        assertThat(hearStranger(new PreVote(1, true))).isEmpty();
        receive(1, new PreVote(1, true));
        assertThat(hearStranger(new Vote(1, true))).isEmpty();
        assertThat(member.role()).isEqualTo(new RaftRole.Candidate());
    }

    @Test
    void an_unrecognized_member_gets_neither_a_pre_vote_nor_a_vote() {
        mayVote();
        assertThat(hearStranger(new AskPreVote(1, LogEnd.EMPTY, false)))
                .containsExactly(new Effect.Send(2, new PreVote(0, false)));
        assertThat(hearStranger(new AskVote(1, LogEnd.EMPTY, false))).endsWith(new Effect.Send(2, new Vote(1, false)));
    }

    @Test
    void an_ineligible_member_grants_no_votes_and_ignores_a_leadership_transfer() {
        assertThat(receive(1, new AskPreVote(1, LogEnd.EMPTY, false)))
                .containsExactly(new Effect.Send(1, new PreVote(0, false)));
        assertThat(receive(1, new AskVote(1, LogEnd.EMPTY, false))).endsWith(new Effect.Send(1, new Vote(1, false)));
        step(new Event.LeaderSeen(1, 1));
        assertThat(receive(1, new TakeOver(1))).isEmpty();
        assertThat(member.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_vote_from_an_older_term_does_not_count() {
        mayVote();
        campaign();
        campaign();
        assertThat(member.term()).isEqualTo(2);
        assertThat(receive(2, new Vote(1, true))).isEmpty();
        assertThat(member.role()).isEqualTo(new RaftRole.Candidate());
    }

    @Test
    void a_pre_vote_for_an_older_term_starts_no_election() {
        mayVote();
        campaign();
        timeOut();
        assertThat(receive(2, new PreVote(1, true))).isEmpty();
        assertThat(member.role()).isEqualTo(new RaftRole.PreCandidate());
    }

    @Test
    void the_same_vote_twice_is_one_vote() {
        var five = new Consensus(
                ConsensusConfig.defaults(),
                0,
                VotingConfiguration.ofFirst(5),
                false,
                HardState.EMPTY,
                LogEnd.EMPTY,
                0,
                () -> 0,
                0);
        five.step(0, new Event.Eligible(true));
        five.step(five.deadlineNanos(), new Event.DeadlinePassed());
        long now = 600 * MILLIS;
        five.step(now, new Event.Received(1, true, new PreVote(1, true)));
        five.step(now, new Event.Received(1, true, new PreVote(1, true)));
        assertThat(five.role()).isEqualTo(new RaftRole.PreCandidate());
        five.step(now, new Event.Received(2, true, new PreVote(1, true)));
        five.step(now, new Event.Received(1, true, new Vote(1, true)));
        five.step(now, new Event.Received(1, true, new Vote(1, true)));
        assertThat(five.role()).isEqualTo(new RaftRole.Candidate());
    }

    @Test
    void only_the_leader_of_the_current_term_can_transfer_leadership() {
        mayVote();
        step(new Event.LeaderSeen(1, 1));
        assertThat(receive(2, new TakeOver(1))).isEmpty();
        step(new Event.LeaderSeen(2, 2));
        assertThat(receive(1, new TakeOver(1))).isEmpty();
        assertThat(receive(2, new TakeOver(2))).contains(new Effect.Send(1, new AskVote(3, LogEnd.EMPTY, true)));
    }

    @Test
    void a_follower_with_a_live_leader_ignores_vote_requests_and_their_term() {
        mayVote();
        step(new Event.LeaderSeen(1, 1));
        nowNanos = 599 * MILLIS;
        assertThat(receive(2, new AskVote(9, new LogEnd(8, 99), false))).isEmpty();
        assertThat(member.term()).isEqualTo(1);
        nowNanos = 600 * MILLIS;
        assertThat(receive(2, new AskVote(9, new LogEnd(8, 99), false)))
                .endsWith(new Effect.Send(2, new Vote(9, true)));
    }

    @Test
    void votes_and_leader_contact_postpone_the_election_deadline_but_a_higher_term_does_not() {
        mayVote();
        nowNanos = 590 * MILLIS;
        step(new Event.TermSeen(1, 1));
        assertThat(member.deadlineNanos()).isEqualTo(600 * MILLIS);
        receive(1, new AskVote(2, LogEnd.EMPTY, false));
        assertThat(member.deadlineNanos()).isEqualTo(1190 * MILLIS);
        nowNanos = 1100 * MILLIS;
        receive(1, new AskPreVote(3, LogEnd.EMPTY, false));
        assertThat(member.deadlineNanos()).isEqualTo(1250 * MILLIS);
        step(new Event.LeaderSeen(1, 2));
        assertThat(member.deadlineNanos()).isEqualTo(1700 * MILLIS);
        step(new Event.Lost(2));
        assertThat(member.deadlineNanos()).isEqualTo(1700 * MILLIS);
        step(new Event.Lost(1));
        assertThat(member.deadlineNanos()).isEqualTo(1100 * MILLIS);
        assertThat(member.leader()).isEqualTo(OptionalInt.of(1));
    }
}
