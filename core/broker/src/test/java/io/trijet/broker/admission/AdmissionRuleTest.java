// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.broker.admission.AdmissionRule.Facts;
import io.trijet.broker.admission.AdmissionRule.State;
import io.trijet.cluster.config.AdmissionDelays;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Admission of clients by a node's facts. Each row of the second table is a run of observations, 100 ms apart.
final class AdmissionRuleTest {
    private static final long STEP_NANOS = Duration.ofMillis(100).toNanos();

    @ParameterizedTest(name = "{1} of {0}")
    @CsvSource({
        "1, 1, true",
        "2, 1, false",
        "2, 2, true",
        "3, 1, false",
        "3, 2, true",
        "4, 2, false",
        "4, 3, true",
        "5, 2, false",
        "5, 3, true",
        "9, 4, false",
        "9, 5, true"
    })
    void more_than_half_are_a_majority(int members, int alive, boolean isMajority) {
        assertThat(new Facts(members, alive, "", "").hasMajority()).isEqualTo(isMajority);
    }

    /// Per look: how many of three are alive, or `t`: all are and this node itself does not keep up; `*`
    /// repeats it. Then how the doors are in the end, and how often they moved.
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "3*50,               open, 0",
        "3 2*50,             open, 0",
        "3 1*9,              open, 0",
        "3 1*10,             shut, 1",
        "3 1*9 2 1*9,        open, 0",
        "3 1*10 2*4,         shut, 1",
        "3 1*10 2*5,         open, 2",
        "3 1*10 2*4 1 2*4,   shut, 1",
        "3 1*10 2*5 1*9,     open, 2",
        "3 1*10 2*5 1*10,    shut, 3",
        "3 t*9,              open, 0",
        "3 t*10,             shut, 1",
        "3 t*10 3*5,         open, 2",
        "3 t*10 1*5 t*5 3*4, shut, 1",
        "3 1*5 t*5,          shut, 1",
        "1*49,               open, 0",
        "1*50,               shut, 1",
        "1*49 2 1*9,         open, 0",
        "1*49 2 1*10,        shut, 1",
        "1*50 2*5,           open, 2",
        "t*10,               shut, 1"
    })
    void admission_is_withdrawn_and_restored_only_after_their_delays(String looks, String expected, int expectedMoves) {
        var state = State.AT_START;
        int moves = 0;
        for (var look : looks.split(" ", -1)) {
            var parts = look.split("\\*", -1);
            int times = parts.length == 1 ? 1 : Integer.parseInt(parts[1]);
            for (int i = 0; i < times; i++) {
                var next = AdmissionRule.next(state, facts(parts[0]), STEP_NANOS, AdmissionDelays.standard());
                if (next.areAdmitted() != state.areAdmitted()) moves++;
                state = next;
            }
        }
        assertThat(state.areAdmitted() ? "open" : "shut").isEqualTo(expected);
        assertThat(moves).isEqualTo(expectedMoves);
    }

    private static Facts facts(String look) {
        return look.equals("t")
                ? new Facts(3, 3, "", "the disk is not completing writes")
                : new Facts(3, Integer.parseInt(look), "n1 is DOWN (silent)", "");
    }

    @Test
    void the_rejection_reason_follows_the_current_cause() {
        var shut = new State(true, Optional.of(new AdmissionRejection.NoMajority(1, 3, "n1 is SUSPECT (silent)")), 0);
        var next = AdmissionRule.next(shut, facts("1"), STEP_NANOS, AdmissionDelays.standard());
        assertThat(next.rejection().orElseThrow().message())
                .isEqualTo("no majority: 1 of 3 nodes are alive, n1 is DOWN (silent)");
        assertThat(AdmissionRule.next(next, facts("t"), STEP_NANOS, AdmissionDelays.standard())
                        .rejection()
                        .orElseThrow()
                        .message())
                .isEqualTo("the disk is not completing writes");
    }

    @Test
    void admission_delays_must_be_positive_and_at_most_a_minute() {
        var max = Duration.ofMinutes(1);
        assertThatCode(() -> new AdmissionDelays(max, max, max)).doesNotThrowAnyException();
        assertThatThrownBy(() -> new AdmissionDelays(max.plusNanos(1), max, max))
                .hasMessageContaining("shut");
        assertThatThrownBy(() -> new AdmissionDelays(max, Duration.ZERO, max)).hasMessageContaining("open");
        assertThatThrownBy(() -> new AdmissionDelays(max, max, max.negated())).hasMessageContaining("meet");
    }
}
