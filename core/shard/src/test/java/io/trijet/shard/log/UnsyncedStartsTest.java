// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class UnsyncedStartsTest {
    private final UnsyncedStarts starts = new UnsyncedStarts();

    @Test
    void a_start_does_not_wait_for_the_fsync_of_later_ones() {
        starts.replaced(10, 100);
        starts.replaced(20, 100);
        starts.replaced(30, 200);
        assertThat(starts.advance(99)).isEqualTo(10);
        assertThat(starts.advance(100)).isEqualTo(30);
        assertThat(starts.advance(200)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void after_a_truncation_only_the_remaining_log_is_awaited() {
        starts.replaced(10, 200);
        starts.restart(100);
        assertThat(starts.advance(99)).isZero();
        assertThat(starts.advance(100)).isEqualTo(Long.MAX_VALUE);
    }
}
