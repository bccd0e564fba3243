// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.bench.LoadPlan.Quota;
import io.trijet.harness.bench.TurnOptions.PlannedLoad;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class TurnOptionsTest {
    @Test
    void without_named_loads_turns_and_warm_up_are_counted_in_messages() {
        var load = loads("--batch=4 --rate=500").getFirst();

        assertThat(load.turn()).isEqualTo(new LoadPlan("trijet-bench", 30_000, 1_024, 4, 128, 500));
        assertThat(load.warmup()).contains(new LoadPlan("trijet-bench", 1_000_000, 1_024, 4, 128, 0));
    }

    @Test
    void named_loads_are_timed_unless_messages_are_given() {
        var timed = loads("--loads=async,batches,one-thread");
        var counted = loads("--loads=async --window=7 --messages=9 --warmup=0").getFirst();

        assertThat(timed).extracting(load -> load.turn().inFlight()).containsExactly(1_024, 16, 1);
        assertThat(timed.getLast().turn().dividedBy(4).timeLimit()).contains(Duration.ofMillis(750));
        assertThat(timed.getLast().warmup().flatMap(LoadPlan::timeLimit)).contains(Duration.ofSeconds(30));
        assertThat(counted.turn()).isEqualTo(new LoadPlan("trijet-bench", 9, 1_024, 1, 7, 0));
        assertThat(counted.warmup()).isEmpty();
    }

    @Test
    void a_timed_turn_at_a_fixed_rate_schedules_no_send_beyond_its_end() {
        assertThat(loads("--seconds=2.5 --rate=10").getFirst().turn().messages())
                .isEqualTo(25);
    }

    @Test
    void only_the_first_batch_is_handed_out_after_the_time_limit() {
        var plan = new LoadPlan("T", 1, 1, 10, 1, 0);
        var over = new Quota(plan.lasting(Duration.ZERO));
        var running = new Quota(plan.lasting(Duration.ofDays(1)));

        assertThat(List.of(over.take(), over.take())).containsExactly(0L, -1L);
        assertThat(List.of(running.take(), running.take())).containsExactly(0L, 10L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--loads=sync | unknown load 'sync'",
                "--loads=async,async | twice",
                "--loads=async --lean | omit --lean",
                "--loads=threads,batches --threads=8 | need a single load",
                "--loads=async --batch=2 | --batch does not apply",
                "--seconds=1 --messages=1 | either --messages or --seconds",
                "--warmup-seconds=1 --warmup=1 | either --warmup or --warmup-seconds",
                "--seconds=0 | --seconds must be at least",
                "--seconds=NaN | --seconds must be 0 to 86400",
                "--warmup-seconds=86401 | --warmup-seconds must be 0 to 86400",
                "--warmup=-1 | --warmup must not be negative"
            })
    void invalid_load_options_are_rejected(String options, String message) {
        assertThatThrownBy(() -> loads(options)).hasMessageContaining(message);
    }

    private static List<PlannedLoad> loads(String options) {
        return CommandLine.populateCommand(new TurnOptions(), options.split(" ", -1))
                .loads();
    }
}
