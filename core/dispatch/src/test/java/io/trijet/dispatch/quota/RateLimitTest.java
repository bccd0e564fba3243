// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.quota;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RateLimitTest {
    private static final long SECOND = RateLimit.SECOND;
    private static final long MILLI = SECOND / 1000;

    private long now = Long.MAX_VALUE - 5 * SECOND;
    private final RateLimit limit = new RateLimit(now);

    /// Takes one after the other as soon as nobody waits, for so long.
    private long takeAllFor(long nanos, long perSecond) {
        long end = now + nanos;
        long taken = 0;
        while (end - now > 0) {
            long wait = limit.waitNanos(perSecond, now);
            if (wait > 0) now += wait;
            else {
                limit.take(1, perSecond, now);
                taken++;
            }
        }
        return taken;
    }

    @Test
    void one_seconds_allowance_may_burst_and_then_the_rate_is_enforced() {
        limit.take(1000, 1000, now);
        assertThat(limit.waitNanos(1000, now)).isZero();
        limit.take(1, 1000, now);
        assertThat(limit.waitNanos(1000, now)).isEqualTo(MILLI);

        now += 60 * SECOND;
        assertThat(takeAllFor(10 * SECOND, 1000)).isBetween(11_000L, 11_001L);
    }

    @Test
    void a_long_pause_does_not_increase_the_burst_allowance() {
        now += 3600 * SECOND;
        limit.take(1001, 1000, now);
        assertThat(limit.waitNanos(1000, now)).isEqualTo(MILLI);
    }

    @Test
    void an_oversized_request_passes_and_later_requests_wait_off_its_debt() {
        assertThat(limit.waitNanos(100, now)).isZero();
        limit.take(1000, 100, now);
        assertThat(limit.waitNanos(100, now)).isEqualTo(9 * SECOND);
        assertThat(limit.waitNanos(100, now + 9 * SECOND)).isZero();
        assertThat(limit.isIdle(now + 9 * SECOND)).isFalse();
        assertThat(limit.isIdle(now + 10 * SECOND)).isTrue();
    }

    @Test
    void a_changed_rate_applies_to_the_existing_debt_at_once() {
        limit.take(1000, 100, now);
        assertThat(limit.waitNanos(1000, now)).isZero();
        limit.take(1000, 1000, now);
        assertThat(limit.waitNanos(1000, now)).isEqualTo(SECOND);
        assertThat(limit.waitNanos(500, now)).isEqualTo(3 * SECOND);
    }

    @Test
    void an_out_of_order_timestamp_does_not_credit_the_same_time_twice() {
        limit.take(2000, 1000, now + 100 * MILLI);
        limit.take(1000, 1000, now);

        assertThat(limit.waitNanos(1000, now + 100 * MILLI)).isEqualTo(2 * SECOND);
    }

    @Test
    void a_clock_that_goes_back_does_not_change_the_debt() {
        limit.take(3000, 1000, now);
        now -= 3600 * SECOND;
        assertThat(limit.waitNanos(1000, now)).isEqualTo(2 * SECOND);
        limit.take(1000, 1000, now);
        assertThat(limit.waitNanos(1000, now)).isEqualTo(3 * SECOND);
        assertThat(limit.waitNanos(1000, now + 3 * SECOND)).isZero();
    }
}
