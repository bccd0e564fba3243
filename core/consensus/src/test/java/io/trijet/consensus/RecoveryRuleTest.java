// SPDX-License-Identifier: Apache-2.0
package io.trijet.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.consensus.RecoveryRule.Survivor;
import io.trijet.consensus.RecoveryRule.Verdict;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Who continues after a forced recovery, and when the operator may be promised that nothing is lost.
final class RecoveryRuleTest {
    private static final VotingConfiguration TWO = VotingConfiguration.of(MemberSet.first(2), 10);
    private static final VotingConfiguration THREE = VotingConfiguration.ofFirst(3);
    private static final VotingConfiguration FIVE = VotingConfiguration.ofFirst(5);

    /// A sound member without a leader, whose whole log is committed.
    private static Survivor voter(int member, long end, VotingConfiguration voters) {
        return new Survivor(member, new LogEnd(1, end), end, voters, true, true, OptionalInt.empty(), false);
    }

    private static Survivor notCounting(int member, long end, boolean isWhole) {
        return new Survivor(member, new LogEnd(1, end), end, THREE, isWhole, false, OptionalInt.empty(), false);
    }

    private static Survivor ledBy(int member, int leader) {
        return new Survivor(member, new LogEnd(1, 20), 20, FIVE, true, true, OptionalInt.of(leader), false);
    }

    private static Verdict judge(Survivor... survivors) {
        return RecoveryRule.decide(List.of(survivors), _ -> "");
    }

    @Test
    void recovery_is_unnecessary_if_a_majority_of_counting_voters_responds() {
        assertThat(judge(voter(0, 20, THREE), voter(1, 20, THREE))).isEqualTo(new Verdict.Needless());
        assertThat(judge(notCounting(0, 20, true), voter(1, 20, THREE))).isEqualTo(new Verdict.Possible(1, true));
    }

    @Test
    void recovery_is_unnecessary_while_a_leader_is_reported_unless_that_leader_denies_it() {
        assertThat(judge(ledBy(0, 0))).isEqualTo(new Verdict.Needless());
        assertThat(judge(ledBy(0, 1))).isEqualTo(new Verdict.Needless());
        assertThat(judge(ledBy(0, 1), voter(1, 20, FIVE))).isEqualTo(new Verdict.Possible(0, true));
    }

    @Test
    void recovery_chooses_the_longest_log_that_is_neither_damaged_nor_empty() {
        assertThat(judge(notCounting(0, 20, true), notCounting(1, 30, true), notCounting(2, 40, false)))
                .isEqualTo(new Verdict.Possible(1, true));
        assertThat(judge(notCounting(0, 0, true), notCounting(2, 40, false))).isEqualTo(new Verdict.NoLog());
    }

    @Test
    void recovery_from_one_of_two_voters_is_lossless_unless_it_lost_state_or_has_a_rival() {
        assertThat(judge(voter(0, 10, TWO))).isEqualTo(new Verdict.Possible(0, false));
        assertThat(judge(voter(0, 10, TWO), notCounting(1, 20, true))).isEqualTo(new Verdict.Possible(1, true));
        assertThat(RecoveryRule.overRival(List.of(voter(0, 10, TWO)))).isEqualTo(new Verdict.Possible(0, true));
    }

    @Test
    void records_may_be_lost_around_a_change_of_voters() {
        var joint = new VotingConfiguration(MemberSet.first(2), MemberSet.first(3), 10);
        var uncommitted = new Survivor(0, new LogEnd(1, 20), 9, TWO, true, true, OptionalInt.empty(), false);

        assertThat(judge(voter(0, 20, joint))).isEqualTo(new Verdict.Possible(0, true));
        assertThat(judge(uncommitted, voter(2, 15, THREE))).isEqualTo(new Verdict.Possible(0, true));
    }

    @ParameterizedTest
    @CsvSource({
        "a/b/b, true, false",
        "a/b/b, false, true",
        "a/b/c, true, true",
        "a/a/b, true, true",
        "a/a/a, true, true",
        "a//, true, true",
        "/b/b, true, true"
    })
    void the_only_voter_of_a_second_zone_has_everything_if_commits_need_two_zones(
            String zones, boolean needsTwoZones, boolean mayLose) {
        var survivor = new Survivor(0, new LogEnd(1, 20), 20, THREE, true, true, OptionalInt.empty(), needsTwoZones);

        assertThat(RecoveryRule.decide(List.of(survivor), member -> zones.split("/", -1)[member]))
                .isEqualTo(new Verdict.Possible(0, mayLose));
    }
}
