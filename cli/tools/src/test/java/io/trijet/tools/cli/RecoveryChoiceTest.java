// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.RecoveryAnswer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The nodes that answer may be on both sides of a partition.
final class RecoveryChoiceTest {
    private static RecoveryAnswer said(String node, String verdict, String founder, long term, long end) {
        var replica = new RecoveryAnswer.SurvivorRow(founder, true, true, true, term, end);
        return new RecoveryAnswer(
                node,
                List.of(new RecoveryAnswer.RecoveryRow(
                        "broker-a", verdict, "said by " + node, founder, true, false, 0, false, 0, List.of(replica))));
    }

    private static void requireChosen(RecoveryAnswer wanted, RecoveryAnswer other) {
        assertThat(RecoveryChoice.of(List.of(wanted, other))).isEqualTo(wanted.brokerNames());
        assertThat(RecoveryChoice.of(List.of(other, wanted))).isEqualTo(wanted.brokerNames());
    }

    @ParameterizedTest
    @ValueSource(strings = {"needless", "contested"})
    void a_verdict_that_reports_a_leader_or_a_rival_overrides_a_possible_recovery(String verdict) {
        requireChosen(said("n0", verdict, "", 0, 0), said("n1", "possible", "n1", 9, 9_000));
    }

    @Test
    void a_node_without_a_log_does_not_block_a_recovery_by_one_that_has_a_log() {
        requireChosen(said("n1", "possible", "n1", 1, 64), said("n0", "refused", "", 0, 0));
    }

    @Test
    void the_later_term_wins_between_two_candidates_and_then_the_longer_log() {
        requireChosen(said("n0", "possible", "n0", 3, 64), said("n1", "possible", "n1", 2, 9_000));
        requireChosen(said("n0", "possible", "n0", 3, 128), said("n1", "possible", "n1", 3, 64));
    }

    @Test
    void the_founders_own_response_is_preferred() {
        requireChosen(said("n1", "possible", "n1", 3, 64), said("n0", "possible", "n1", 3, 64));
    }
}
