// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Tuning;
import org.junit.jupiter.api.Test;

final class BurstRuleTest {
    private static final int FROM_WRITERS = BurstRule.FROM_WRITERS.standard();
    private static final long MAX_WAIT = 2_000;

    private final BurstRule rule = new BurstRule(MAX_WAIT, Tuning.STANDARD);
    private long now;
    private long end;

    /// Returns how long they wait.
    private long append(int count) {
        for (int i = 0; i < count; i++) rule.appended(now);
        end += count;
        return rule.waitUntil(now) - now;
    }

    private void commitIn(long nanos) {
        rule.fsyncBegins(end, now);
        now += nanos;
        rule.safe(end, now);
    }

    private void bursts(int writerCount, long commitNanos) {
        for (int i = 0; i < 20; i++) {
            append(writerCount);
            commitIn(commitNanos);
        }
    }

    @Test
    void the_first_of_many_writers_waits_half_a_commit_or_until_the_others_have_come() {
        bursts(FROM_WRITERS, 600);
        assertThat(append(1)).isBetween(295L, 300L);
        now += 100;
        assertThat(append(FROM_WRITERS - 2)).isBetween(195L, 200L);
        assertThat(append(1)).isZero();
    }

    @Test
    void a_stalled_commit_makes_no_wait_longer_than_the_limit() {
        bursts(FROM_WRITERS, 10 * MAX_WAIT);
        assertThat(append(1)).isBetween(MAX_WAIT - 1, MAX_WAIT);
    }

    @Test
    void fewer_writers_do_not_wait_for_each_other() {
        bursts(FROM_WRITERS - 1, 600);
        assertThat(append(1)).isZero();
    }

    @Test
    void writers_whose_commit_is_under_way_are_counted() {
        bursts(1, 600);
        append(FROM_WRITERS / 2);
        rule.fsyncBegins(end, now);
        append(FROM_WRITERS / 2);
        commitIn(600);
        assertThat(append(1)).isPositive();
    }

    @Test
    void writers_that_have_left_are_forgotten_after_some_fsyncs_or_a_pause() {
        bursts(4 * FROM_WRITERS, 600);
        bursts(1, 600);
        assertThat(append(1)).isZero();
        bursts(4 * FROM_WRITERS, 600);
        now += BurstRule.FORGET_AFTER_WAITS * MAX_WAIT;
        assertThat(append(1)).isZero();
    }

    @Test
    void a_commit_that_was_truncated_does_not_stop_the_timing() {
        rule.fsyncBegins(1_000_000, now);
        bursts(FROM_WRITERS, 600);
        assertThat(append(1)).isPositive();
    }
}
