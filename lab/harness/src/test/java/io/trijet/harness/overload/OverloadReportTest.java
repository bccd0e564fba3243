// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.bench.BenchReport;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.exit.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OverloadReportTest {
    private static OverloadStep step(double ofPeak, Optional<Double> recovery, Optional<Long> lost, String... exits) {
        var unknown = Optional.<Double>empty();
        var sends = new SendTotals(
                3_000,
                0,
                List.of(80L, 80L),
                0,
                0,
                0,
                0,
                Map.of(),
                unknown,
                lost.map(count -> new SendTotals.Storage(160, 0, count)));
        return new OverloadStep(
                "10x",
                new Offer(1, 2_000, 2),
                sends,
                Optional.of(80.0),
                Optional.of(ofPeak),
                new OverloadStep.Usage(unknown, unknown, unknown, 0),
                List.of(exits),
                Optional.empty(),
                new OverloadStep.Polite(1, Map.of(), unknown, unknown, unknown, Optional.of(0L), 1, unknown),
                Optional.empty(),
                Optional.of(new OverloadStep.Recovery(50, recovery)));
    }

    private static List<String> lines(OverloadStep... steps) {
        var series = new OverloadReport.Series("lean", "a cluster", List.of(steps));
        return new OverloadReport("", List.of(series), BenchReport.Machine.here())
                .toText()
                .lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .toList();
    }

    @Test
    void aims_are_met_up_to_their_limits() {
        assertThat(lines(step(0.8, Optional.of(5.0), Optional.of(0L)), step(0.79, Optional.of(5.1), Optional.of(1L))))
                .contains(
                        "really offered/s 1,500 1,500",
                        "aim: 0.8 of the peak met MISSED",
                        "aim: normal within 5 s met MISSED",
                        "aim: nothing is lost met MISSED");
    }

    @Test
    void an_unknown_figure_is_not_zero_and_meets_no_aim() {
        assertThat(lines(step(1, Optional.empty(), Optional.empty())))
                .contains(
                        "acknowledged and lost ?",
                        "elections ?",
                        "aim: nothing is lost ?",
                        "aim: no health check fails ?",
                        "aim: normal within 5 s MISSED");
    }

    @Test
    void only_an_exit_or_a_message_that_was_not_read_back_fails_the_command() {
        assertThat(step(0, Optional.empty(), Optional.of(0L)).survived()).isTrue();
        assertThat(step(1, Optional.of(0.0), Optional.of(1L)).survived()).isFalse();
        assertThat(step(1, Optional.of(0.0), Optional.empty()).survived()).isFalse();
        assertThat(step(1, Optional.of(0.0), Optional.of(0L), "n1 exited").survived())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--loads=fast",
                "--factors=0",
                "--seconds=0",
                "--size=7",
                "--size=16001",
                "--peer=kafka",
                "--peer=rocketmq --set=loops=1"
            })
    void wrong_options_are_rejected_before_a_cluster_starts(String line) {
        var err = new StringWriter();
        int code = CommandLineProgram.parserOf(new OverloadCommand())
                .setErr(new PrintWriter(err, true))
                .execute(line.split(" "));
        assertThat(code).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("bench overload --help").doesNotContain("starting");
    }
}
