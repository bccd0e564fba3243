// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Guarantees of `Consensus` to its driver that the interaction scripts do not show.
final class ConsensusTest {
    private static final long MILLIS = 1_000_000;
    private static final ConsensusConfig CONFIG = ConsensusConfig.defaults();
    /// Always the shortest wait.
    private static final RandomGenerator IMPATIENT = () -> 0;

    private static Consensus member(int self, int members, boolean isPreferred) {
        var configuration = VotingConfiguration.ofFirst(members);
        return new Consensus(CONFIG, self, configuration, isPreferred, HardState.EMPTY, LogEnd.EMPTY, 0, IMPATIENT, 0);
    }

    @Test
    void an_ineligible_member_has_no_election_deadline() {
        var member = member(0, 3, true);
        assertThat(member.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(member.step(5, new Event.DeadlinePassed())).isEmpty();
        assertThat(member.role()).isEqualTo(new RaftRole.Follower(OptionalInt.empty()));
    }

    @Test
    void a_timer_event_before_the_deadline_has_no_effect() {
        var member = member(0, 3, true);
        member.step(0, new Event.Eligible(true));
        assertThat(member.deadlineNanos()).isEqualTo(100 * MILLIS);
        assertThat(member.step(100 * MILLIS - 1, new Event.DeadlinePassed())).isEmpty();
        assertThat(member.step(100 * MILLIS, new Event.DeadlinePassed())).hasSize(3);
    }

    @Test
    void an_event_without_effects_allocates_no_list() {
        var member = member(0, 3, false);
        assertThat(member.step(0, new Event.Persisted(7))).isSameAs(List.of());
    }

    @Test
    void a_shard_has_one_to_nine_members() {
        assertThat(member(8, 9, false).term()).isZero();
        assertThatThrownBy(() -> member(0, 10, false)).hasMessage("a broker name must have 1 to 9 voters, was 10");
        assertThatThrownBy(() -> member(0, 0, false)).hasMessage("a broker name must have 1 to 9 voters, was 0");
        assertThatThrownBy(() -> member(128, 3, false)).hasMessage("member number must be 0 to 127, was 128");
    }

    @Test
    void a_hard_state_older_than_the_log_is_rejected() {
        assertThatThrownBy(() -> new Consensus(
                        CONFIG,
                        0,
                        VotingConfiguration.ofFirst(3),
                        false,
                        HardState.EMPTY,
                        new LogEnd(2, 64),
                        0,
                        IMPATIENT,
                        0))
                .hasMessageStartingWith("the saved hard state has term 0, but the log has records of term 2");
    }

    @Test
    void a_change_of_voters_takes_its_next_step_only_once_the_previous_one_is_committed() {
        var wanted = MemberSet.of(0, 1, 3);
        var leader = member(0, 3, true);
        leader.step(0, new Event.Eligible(true));
        leader.step(leader.deadlineNanos(), new Event.DeadlinePassed());
        long now = leader.deadlineNanos();
        leader.step(now, new Event.Received(1, true, new RaftMessage.PreVote(1, true)));
        leader.step(now, new Event.Received(1, true, new RaftMessage.Vote(1, true)));
        leader.step(now, new Event.LogEndsAt(new LogEnd(1, 10)));
        leader.step(now, new Event.Opened(10));
        assertThat(leader.nextConfiguration(wanted))
                .as("nothing of its term is safe")
                .isEmpty();

        reach(leader, now, 10, 1);
        var both = leader.nextConfiguration(wanted).orElseThrow();
        assertThat(both).isEqualTo(new VotingConfiguration(MemberSet.of(0, 1, 2), wanted, 0));
        leader.step(now, new Event.LogEndsAt(new LogEnd(1, 20)));
        leader.step(now, new Event.Configured(both.endingAt(20)));
        assertThat(leader.nextConfiguration(wanted))
                .as("the first step is not safe")
                .isEmpty();
        reach(leader, now, 20, 2);
        assertThat(leader.committed())
                .as("on 0 and 2, which are no majority of the new ones")
                .isEqualTo(10);

        reach(leader, now, 20, 3);
        assertThat(leader.nextConfiguration(wanted)).contains(VotingConfiguration.of(wanted, 0));
        assertThat(leader.nextConfiguration(MemberSet.of(0, 1, 2)))
                .as("taken back")
                .contains(VotingConfiguration.of(MemberSet.of(0, 1, 2), 0));
    }

    /// It may be a voter by a record that only the candidate has, and then nobody is elected without it.
    @Test
    void a_member_that_considers_itself_a_learner_still_grants_its_vote() {
        var learner = member(3, 3, false);
        learner.step(0, new Event.Eligible(true));
        var ask = new RaftMessage.AskVote(1, new LogEnd(0, 0), false);
        assertThat(learner.step(0, new Event.Received(1, true, ask)))
                .contains(new Effect.Send(1, new RaftMessage.Vote(1, true)));
    }

    private static void reach(Consensus leader, long now, long position, int member) {
        leader.step(now, new Event.Persisted(position));
        leader.step(now, new Event.Acknowledged(member, 1, position, true, now));
    }

    @Test
    void a_read_beyond_the_limit_of_pending_reads_is_rejected() {
        var leader = member(0, 3, true);
        leader.step(0, new Event.Eligible(true));
        leader.step(leader.deadlineNanos(), new Event.DeadlinePassed());
        leader.step(leader.deadlineNanos(), new Event.Received(1, true, new RaftMessage.PreVote(1, true)));
        leader.step(300 * MILLIS, new Event.Received(1, true, new RaftMessage.Vote(1, true)));
        assertThat(leader.role()).isEqualTo(new RaftRole.Leader());
        for (int token = 0; token < CONFIG.maxReads(); token++)
            assertThat(leader.step(300 * MILLIS, new Event.Read(token))).isEmpty();
        assertThat(leader.step(300 * MILLIS, new Event.Read(-1))).containsExactly(new Effect.ReadRejected(-1));
        assertThat(leader.step(300 * MILLIS, new Event.TermSeen(2, 2)))
                .hasSize(2 + CONFIG.maxReads())
                .endsWith(new Effect.ReadRejected(CONFIG.maxReads() - 1));
    }

    @Test
    void an_acknowledgement_with_a_future_timestamp_does_not_extend_the_leaders_deadline() {
        var leader = member(0, 3, true);
        leader.step(0, new Event.Eligible(true));
        leader.step(100 * MILLIS, new Event.DeadlinePassed());
        leader.step(100 * MILLIS, new Event.Received(1, true, new RaftMessage.PreVote(1, true)));
        leader.step(100 * MILLIS, new Event.Received(1, true, new RaftMessage.Vote(1, true)));
        leader.step(200 * MILLIS, new Event.Acknowledged(1, 1, 0, true, Long.MAX_VALUE));
        assertThat(leader.deadlineNanos()).isEqualTo(800 * MILLIS);
    }

    @Test
    void truncated_records_no_longer_count_as_locally_persisted() {
        var member = member(0, 3, false);
        member.step(0, new Event.Eligible(true));
        member.step(0, new Event.LeaderSeen(1, 1));
        member.step(0, new Event.LogEndsAt(new LogEnd(1, 50)));
        member.step(0, new Event.Persisted(50));
        member.step(0, new Event.LeaderSeen(2, 2));
        member.step(0, new Event.LogEndsAt(new LogEnd(1, 30)));
        long now = member.deadlineNanos();
        member.step(now, new Event.DeadlinePassed());
        member.step(now, new Event.Received(1, true, new RaftMessage.PreVote(3, true)));
        member.step(now, new Event.Received(1, true, new RaftMessage.Vote(3, true)));
        assertThat(member.role()).isEqualTo(new RaftRole.Leader());
        member.step(now, new Event.LogEndsAt(new LogEnd(3, 40)));
        member.step(now, new Event.Opened(40));
        assertThat(member.step(now, new Event.Acknowledged(1, 3, 40, true, now)))
                .isEmpty();
        assertThat(member.step(now, new Event.Persisted(40))).containsExactly(new Effect.Commit(40));
    }

    @Test
    void a_follower_grants_a_pre_vote_to_its_own_leader_without_waiting_for_the_timeout() {
        var member = member(0, 3, false);
        member.step(0, new Event.Eligible(true));
        member.step(0, new Event.LeaderSeen(1, 1));
        var ask = new RaftMessage.AskPreVote(2, LogEnd.EMPTY, false);
        assertThat(member.step(MILLIS, new Event.Received(2, true, ask)))
                .containsExactly(new Effect.Send(2, new RaftMessage.PreVote(1, false)));
        assertThat(member.step(MILLIS, new Event.Received(1, true, ask)))
                .containsExactly(new Effect.Send(1, new RaftMessage.PreVote(2, true)));
    }

    private static Consensus leaderOfTerm1() {
        var leader = member(0, 3, true);
        leader.step(0, new Event.Eligible(true));
        leader.step(100 * MILLIS, new Event.DeadlinePassed());
        leader.step(100 * MILLIS, new Event.Received(1, true, new RaftMessage.PreVote(1, true)));
        leader.step(100 * MILLIS, new Event.Received(1, true, new RaftMessage.Vote(1, true)));
        assertThat(leader.role()).isEqualTo(new RaftRole.Leader());
        return leader;
    }

    @Test
    void a_former_leader_fails_if_another_member_claims_to_lead_its_term() {
        var leader = leaderOfTerm1();
        leader.step(200 * MILLIS, new Event.Eligible(false));
        assertThat(leader.step(200 * MILLIS, new Event.LeaderSeen(2, 1)))
                .containsExactly(new Effect.Fail("members 0 and 2 are both leaders of term 1"));
    }

    @Test
    void nothing_commits_before_the_term_is_opened() {
        var leader = leaderOfTerm1();
        leader.step(200 * MILLIS, new Event.Persisted(8));
        assertThat(leader.step(200 * MILLIS, new Event.Acknowledged(1, 1, 8, true, 200 * MILLIS)))
                .isEmpty();
        assertThat(leader.step(200 * MILLIS, new Event.Opened(8))).containsExactly(new Effect.Commit(8));
    }

    @Test
    void a_failed_member_produces_no_more_effects() {
        var member = member(0, 3, false);
        member.step(0, new Event.Eligible(true));
        member.step(0, new Event.LeaderSeen(1, 1));
        assertThat(member.step(0, new Event.LeaderSeen(2, 1)))
                .containsExactly(new Effect.Fail("members 1 and 2 are both leaders of term 1"));
        assertThat(member.deadlineNanos()).isEqualTo(Long.MAX_VALUE);
        assertThat(member.step(9, new Event.LeaderSeen(1, 7))).isEmpty();
    }
}
