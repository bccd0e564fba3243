// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.bench.BenchReport.BesideReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class BackgroundLoadOptionTest {
    @Test
    void a_background_load_option_is_parsed() {
        assertThat(BackgroundLoadOption.parse("waiting=5000"))
                .isEqualTo(new BackgroundLoadOption(BackgroundLoadOption.Kind.WAITING, 5_000));
        assertThat(BackgroundLoadOption.parse("backlog=10240").describe()).startsWith("10240 MiB of backlog");
    }

    @Test
    void an_invalid_option_is_rejected_with_the_valid_forms() {
        assertThatThrownBy(() -> BackgroundLoadOption.parse("thunder=3"))
                .hasMessageContaining("'thunder'")
                .hasMessageContaining("idle=N: N idle connections")
                .hasMessageContaining("backlog=N");
        assertThatThrownBy(() -> BackgroundLoadOption.parse("idle"))
                .hasMessage("--beside idle=N needs a number, not ''");
        assertThatThrownBy(() -> BackgroundLoadOption.parse("idle=many")).hasMessageContaining("not 'many'");
    }

    @Test
    void an_amount_has_limits() {
        assertThat(BackgroundLoadOption.parse("idle=60000").amount()).isEqualTo(60_000);
        assertThatThrownBy(() -> BackgroundLoadOption.parse("idle=60001"))
                .hasMessage("--beside idle must be 1 to 60000, was 60001");
        assertThatThrownBy(() -> BackgroundLoadOption.parse("backlog=0")).hasMessageContaining("must be 1 to 1048576");
    }

    @Test
    void ratios_compare_the_loaded_pass_with_the_unloaded_one() {
        var alone = report(1_000, 4, 20);
        var loaded = report(800, 6, 30);

        var ratios = BesideReport.Ratios.of(alone, loaded);
        assertThat(ratios).isEqualTo(new BesideReport.Ratios(0.8, 1.5, 1.5));
        assertThat(BesideReport.Ratios.of(report(0, 0, 0), loaded)).isEqualTo(new BesideReport.Ratios(0, 0, 0));

        var text = new BesideReport("5 things", "all 5 were there", alone, loaded, OptionalLong.of(0), ratios).toText();
        assertThat(text)
                .contains("BESIDE 5 things")
                .contains("all 5 were there")
                .contains("leader changes under background load: 0");
    }

    private static BenchReport report(double perSecond, double p99, double cpuPerMillion) {
        var process = new BenchReport.ProcessCpu("n0", 1, 2, cpuPerMillion, 150);
        return new BenchReport(
                "./trijet bench",
                "a cluster",
                "lean",
                128,
                1,
                1_024,
                1,
                1_000,
                0,
                new BenchReport.Outcomes(1_000, 0, 0, 0, ""),
                1,
                perSecond,
                1,
                new BenchReport.Latency(1, 1, 2, p99, 8, 9),
                List.of(),
                Optional.empty(),
                List.of(),
                new BenchReport.Cpu(List.of(process), cpuPerMillion, process),
                Map.of(),
                BenchReport.Machine.here());
    }
}
