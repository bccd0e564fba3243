// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AppendLatencyTest {
    private static final long MILLI = 1_000_000;
    private static final long MINUTE = 60_000 * MILLI;

    private final AppendLatency times = new AppendLatency(5);

    @Test
    void latencies_are_bucketed_and_reported_when_their_minute_is_over() {
        for (long millis : new long[] {0, 1, 9, 10, 9_999, 10_000, 70_000}) times.add(millis * MILLI, 5);
        assertThat(times.lastMinute(MINUTE)).containsOnly(0);
        assertThat(times.lastMinute(5 + MINUTE)).containsExactly(1, 2, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2);
        assertThat(times.lastMinute(5 + 2 * MINUTE)).containsOnly(0);
        assertThat(times.longestMillis()).isEqualTo(70_000);
    }

    @Test
    void latencies_older_than_the_last_minute_are_not_reported() {
        times.add(MILLI, 5);
        assertThat(times.lastMinute(5 + 2 * MINUTE)).containsOnly(0);
    }

    @Test
    void a_bucket_bound_exceeds_its_latencies_by_at_most_a_quarter() {
        for (long micros = 4; micros < 100_000_000; micros += 1 + micros / 7) {
            var one = new AppendLatency(0);
            one.add(micros * 1_000, 0);
            assertThat(one.counts().firstKey()).isBetween(micros + 1, micros + Math.max(1, micros / 4));
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void the_histograms_match_a_reference_list_of_samples(int seed) {
        record Sample(long minute, long micros) {}
        var random = new Random(seed);
        var histograms = new AppendLatency(0);
        var samples = new ArrayList<Sample>();
        var now = Duration.ZERO;
        for (int step = 0; step < 200; step++) {
            now = now.plusSeconds(random.nextInt(random.nextInt(20) == 0 ? 200 : 15));
            long micros = 4 + random.nextLong(1L << random.nextInt(26));
            histograms.add(micros * 1_000, now.toNanos());
            samples.add(new Sample(now.toMinutes(), micros));
            var expected = new long[13];
            for (var sample : samples) {
                if (sample.minute != now.toMinutes() - 1) continue;
                var boundsMillis = LongStream.of(1, 10, 50, 100, 200, 500, 1000, 2000, 3000, 4000, 5000, 10_000);
                expected[
                        (int) boundsMillis
                                .filter(bound -> bound * 1_000 <= sample.micros)
                                .count()]++;
            }
            assertThat(histograms.lastMinute(now.toNanos())).isEqualTo(expected);
        }
        var bounds = new ArrayList<Long>();
        histograms.counts().forEach((bound, count) -> bounds.addAll(Collections.nCopies(count.intValue(), bound)));
        samples.sort(Comparator.comparingLong(Sample::micros));
        assertThat(bounds)
                .zipSatisfy(
                        samples, (bound, sample) -> assertThat(bound).isBetween(sample.micros, sample.micros * 5 / 4));
    }
}
