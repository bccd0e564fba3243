// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Conditions for a vote, a commit and a transfer, each with all the others met. Member 0 of three is observed.
final class SafetyGuardsTest {
    private static final MemberSet OLD_VOTERS = MemberSet.of(0, 1, 2);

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

    SafetyGuardsTest() {
        step(new Event.Eligible(true));
    }

    private List<Effect> step(Event event) {
        return member.step(nowNanos, event);
    }

    private List<Effect> receive(int from, RaftMessage message) {
        return step(new Event.Received(from, true, message));
    }

    private List<Effect> timeOut() {
        nowNanos = member.deadlineNanos();
        return step(new Event.DeadlinePassed());
    }

    /// Leads term 1, whose opening record ends at 10, with a durable log up to 30.
    private void lead() {
        timeOut();
        receive(1, new RaftMessage.PreVote(1, true));
        receive(1, new RaftMessage.Vote(1, true));
        step(new Event.LogEndsAt(new LogEnd(1, 30)));
        step(new Event.Opened(10));
        step(new Event.Persisted(30));
    }

    /// Follows member 1 in term 1, with a log up to 30 that is committed up to 20.
    private void follow() {
        step(new Event.LeaderSeen(1, 1));
        step(new Event.LogEndsAt(new LogEnd(1, 30)));
        step(new Event.CommittedTo(20));
    }

    private List<Effect> acknowledge(int from, long position) {
        return step(new Event.Acknowledged(from, 1, position, true, nowNanos));
    }

    private static RaftMessage askVote(long term) {
        return new RaftMessage.AskVote(term, LogEnd.EMPTY, false);
    }

    @Test
    void a_vote_in_a_term_that_is_already_known_is_saved_first_and_given_once() {
        step(new Event.TermSeen(2, 1));
        timeOut();

        assertThat(receive(1, askVote(1)))
                .startsWith(new Effect.SaveHardState(new HardState(1, OptionalInt.of(1))))
                .endsWith(new Effect.Send(1, new RaftMessage.Vote(1, true)));
        assertThat(member.role()).isInstanceOf(RaftRole.Follower.class);
        assertThat(receive(2, askVote(1))).containsExactly(new Effect.Send(2, new RaftMessage.Vote(1, false)));
    }

    @Test
    void a_candidate_of_an_older_term_learns_the_current_one() {
        step(new Event.TermSeen(2, 5));

        assertThat(receive(1, askVote(4))).containsExactly(new Effect.Send(1, new RaftMessage.Vote(5, false)));
    }

    @Test
    void a_rejected_pre_vote_starts_no_election() {
        timeOut();
        receive(1, new RaftMessage.PreVote(1, false));

        assertThat(member.role()).isInstanceOf(RaftRole.Follower.class);
        assertThat(member.term()).isOne();
    }

    @Test
    void a_late_vote_and_a_pre_vote_do_not_add_up_to_a_majority() {
        step(new Event.Configured(VotingConfiguration.ofFirst(5)));
        timeOut();
        receive(1, new RaftMessage.PreVote(1, true));
        receive(2, new RaftMessage.PreVote(1, true));
        timeOut();
        receive(1, new RaftMessage.PreVote(2, true));
        receive(2, new RaftMessage.Vote(1, true));

        assertThat(member.role()).isEqualTo(new RaftRole.PreCandidate());
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 1"})
    void an_election_during_a_change_of_voters_needs_both_majorities(int first, int second) {
        step(new Event.Configured(new VotingConfiguration(OLD_VOTERS, MemberSet.of(0, 3, 4), 0)));
        assertThat(timeOut()).filteredOn(Effect.Send.class::isInstance).hasSize(4);
        receive(first, new RaftMessage.PreVote(1, true));
        receive(second, new RaftMessage.PreVote(1, true));

        receive(first, new RaftMessage.Vote(1, true));
        assertThat(member.role()).isEqualTo(new RaftRole.Candidate());
        receive(second, new RaftMessage.Vote(1, true));
        assertThat(member.role()).isEqualTo(new RaftRole.Leader());
    }

    @Test
    void a_removed_voter_campaigns_only_until_its_removal_is_committed_or_it_is_added_again() {
        var others = MemberSet.of(1, 2, 3);
        follow();
        step(new Event.Configured(VotingConfiguration.of(others, 25)));
        assertThat(member.deadlineNanos()).isLessThan(Long.MAX_VALUE);

        step(new Event.CommittedTo(25));
        assertThat(member.deadlineNanos()).isEqualTo(Long.MAX_VALUE);

        nowNanos += Duration.ofMinutes(1).toNanos();
        step(new Event.Configured(new VotingConfiguration(others, OLD_VOTERS, 30)));
        step(new Event.CommittedTo(30));
        assertThat(member.deadlineNanos()).isStrictlyBetween(nowNanos, Long.MAX_VALUE);
    }

    @Test
    void a_voter_that_stops_counting_commits_nothing() {
        lead();
        acknowledge(1, 10);
        step(new Event.Acknowledged(1, 1, 30, false, nowNanos));
        step(new Event.CommittedTo(30));

        assertThat(member.committed()).isEqualTo(10);
    }

    @Test
    void a_commit_needs_a_voter_in_a_second_zone_until_that_is_relaxed() {
        lead();
        step(new Event.Zones(List.of(MemberSet.of(0, 1), MemberSet.of(2, 3))));

        assertThat(acknowledge(1, 30)).isEmpty();
        assertThat(acknowledge(3, 30)).as("a learner").isEmpty();
        assertThat(acknowledge(2, 20)).containsExactly(new Effect.Commit(20));
        assertThat(step(new Event.Zones(List.of()))).containsExactly(new Effect.Commit(30));
    }

    @ParameterizedTest
    @CsvSource({"true, 20, false", "true, 19, true", "false, 19, false"})
    void a_voter_fails_if_committed_records_are_truncated(boolean isEligible, long end, boolean fails) {
        follow();
        step(new Event.Eligible(isEligible));

        assertThat(step(new Event.LogEndsAt(new LogEnd(1, end))))
                .filteredOn(Effect.Fail.class::isInstance)
                .hasSize(fails ? 1 : 0);
    }

    @Test
    void a_leader_fails_if_any_record_is_truncated() {
        lead();

        assertThat(step(new Event.LogEndsAt(new LogEnd(1, 30)))).isEmpty();
        assertThat(step(new Event.LogEndsAt(new LogEnd(1, 29)))).singleElement().isInstanceOf(Effect.Fail.class);
    }

    @Test
    void a_transfer_excludes_other_transfers_and_changes_of_voters() {
        lead();
        acknowledge(1, 20);
        acknowledge(2, 30);
        assertThat(step(new Event.Transfer(1))).containsExactly(new Effect.Fence());

        assertThat(step(new Event.Transfer(2))).isEmpty();
        assertThat(step(new Event.Lost(2))).isEmpty();
        assertThat(member.nextConfiguration(MemberSet.of(0, 2, 3))).isEmpty();
        assertThat(acknowledge(1, 30)).containsExactly(new Effect.Send(1, new RaftMessage.TakeOver(1)));
        assertThat(acknowledge(1, 30)).isEmpty();
    }

    @Test
    void leadership_is_not_transferred_to_a_learner() {
        lead();
        acknowledge(3, 30);

        assertThat(step(new Event.Transfer(3)))
                .containsExactly(new Effect.Unfence("member 3 does not count as a voter"));
    }

    @Test
    void a_transfer_of_another_term_starts_no_election() {
        step(new Event.LeaderSeen(1, 2));
        assertThat(receive(1, new RaftMessage.TakeOver(1))).isEmpty();

        receive(1, new RaftMessage.TakeOver(3));
        assertThat(member.term()).isEqualTo(3);
        assertThat(member.role()).isInstanceOf(RaftRole.Follower.class);
    }

    /// A forced recovery is rejected while a leader is working.
    @Test
    void a_leader_counts_as_working_for_one_election_timeout() {
        nowNanos = 1000;
        follow();
        nowNanos += ConsensusConfig.defaults().maxElectionNanos() - 1;
        step(new Event.Persisted(30));
        assertThat(member.workingLeader()).hasValue(1);

        nowNanos++;
        step(new Event.Persisted(30));
        assertThat(member.workingLeader()).isEmpty();
    }

    @Test
    void the_founder_of_a_generation_elects_itself_in_the_terms_of_that_generation() {
        follow();
        step(new Event.Recovered(Generation.FIRST.next(1, 7, 0, new LogEnd(1, 30), List.of())));
        timeOut();

        assertThat(member.role()).isEqualTo(new RaftRole.Leader());
        assertThat(member.term()).isEqualTo(Generation.TERMS + 1);
        assertThat(member.committed()).isZero();
    }
}
