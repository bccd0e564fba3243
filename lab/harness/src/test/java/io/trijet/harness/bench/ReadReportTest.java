// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.bench.RemotingReader.OffsetSet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

final class ReadReportTest {
    @Test
    void each_offset_counts_once_and_none_outside() {
        var offsets = new OffsetSet(100, 230);
        for (long offset = 100; offset < 230; offset++)
            assertThat(offsets.add(offset)).isTrue();
        for (long offset = 99; offset <= 230; offset++)
            assertThat(offsets.add(offset)).isFalse();
    }

    @Test
    void waiting_ends_with_the_last_message_or_when_nothing_new_comes() throws Exception {
        var count = new ReadCount();
        count.add(true);
        count.add(false);
        assertThat(count.await(1, Duration.ZERO)).isTrue();
        assertThat(count.await(2, Duration.ZERO)).isFalse();
        assertThat(count.again()).isEqualTo(1);
    }

    @Test
    void a_report_holds_every_figure_for_people_and_programs() {
        var cpu = new BenchReport.Cpu(
                List.of(BenchReport.ProcessCpu.of("n0", 1, 800_000_000L, 200_000)),
                4.0,
                BenchReport.ProcessCpu.of("client", 3, 1_000_000_000L, 200_000));
        var report = new ReadReport(
                "./trijet bench consume",
                "2 node processes",
                "official push consumer",
                2,
                1_024,
                125_000,
                new ReadReport.Outcomes(249_999, 1, 7),
                200_000,
                2.0,
                100_000.0,
                97.66,
                cpu,
                new BenchReport.Machine(2, "25", "Linux 6", 0.1));
        assertThat(report.toText())
                .contains("2 groups of one official push consumer each read 125,000 messages of 1024 bytes")
                .contains("100,000 messages/s, 97.7 MiB/s over 2.0 s, after 49,999 warm-up messages")
                .containsPattern("\\n +249999 +1 +7\\n")
                .containsPattern("n0 .* 4.0 ");
        var json = JsonMapper.builder().build();
        var read = json.readTree(json.writeValueAsString(report));
        assertThat(read.path("consumerGroups").asInt(0)).isEqualTo(2);
        assertThat(read.at("/outcomes/deliveredAgain").asLong(0)).isEqualTo(7);
        assertThat(read.at("/cpu/brokersPerMillion").asDouble(0)).isEqualTo(4.0);
    }
}
