// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CatchUpThrottleTest {
    private static final long MIB = 1 << 20;
    private static final long MILLI = Duration.ofMillis(1).toNanos();
    private static final int SECONDS = 20;

    /// Bytes a second of a copy that is sent in pieces of a megabyte, beside so many new ones.
    private static long speed(long limit, long newPerSecond) {
        long begin = -5_000 * MILLI;
        var pace = new CatchUpThrottle(limit, begin, 0);
        long sent = 0;
        for (long millis = 0; millis < SECONDS * 1_000L; millis++) {
            long now = begin + millis * MILLI;
            if (pace.isPaused(now, newPerSecond * millis / 1_000)) continue;
            pace.sent(MIB, now);
            sent += MIB;
        }
        return sent / SECONDS;
    }

    @ParameterizedTest
    @CsvSource({"32, 1, 32", "32, 40, 80", "0, 40, 1000"})
    void catch_up_runs_at_its_limit_or_at_twice_the_write_rate_if_that_is_higher(
            long limit, long newMib, long expected) {
        assertThat(speed(limit * MIB, newMib * MIB) / MIB).isCloseTo(expected, within(expected / 10 + 2));
    }

    private static Offset<Long> within(long value) {
        return Offset.offset(value);
    }

    @ParameterizedTest
    @CsvSource({"0", "1048576"})
    void the_first_pause_ends_early_once_the_write_rate_is_known(long newPerSecond) {
        var throttle = new CatchUpThrottle(64 * 1024, 0, 0);
        throttle.sent(MIB, 0);
        assertThat(throttle.isPaused(100 * MILLI, newPerSecond / 10)).isTrue();
        assertThat(throttle.isPaused(1_000 * MILLI, newPerSecond)).isFalse();
    }

    @Test
    void catch_up_is_not_throttled_on_an_almost_idle_log() {
        assertThat(speed(32 * MIB, 2_000) / MIB).isGreaterThan(900);
    }

    @Test
    void the_rate_follows_the_writes_within_the_first_second() {
        long tenth = 100_000_000;
        var fresh = new CatchUpThrottle(100_000, 0, 0);

        assertThat(fresh.isPaused(tenth, 50_000)).isFalse();
        fresh.sent(100_000, tenth);

        assertThat(fresh.pausedUntil()).isEqualTo(2 * tenth);
    }
}
