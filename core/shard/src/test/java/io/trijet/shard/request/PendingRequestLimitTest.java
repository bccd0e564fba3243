// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PendingRequestLimitTest {
    private final PendingRequestLimit room = new PendingRequestLimit("parked", 2, 100);

    @Test
    void pending_requests_are_limited_in_count_and_in_bytes() {
        assertThat(room.tryAcquire(50)).isTrue();
        assertThat(room.tryAcquire(51)).isFalse();
        assertThat(room.tryAcquire(50)).isTrue();
        assertThat(room.tryAcquire(0)).isFalse();

        room.release(50);

        assertThat(room.tryAcquire(50)).isTrue();
        assertThat(room.count()).isEqualTo(2);
    }

    @Test
    void a_single_oversized_request_is_admitted() {
        assertThat(room.tryAcquire(1_000)).isTrue();
        assertThat(room.tryAcquire(1)).isFalse();
    }

    @Test
    void the_rejection_names_both_limits() {
        assertThat(room.rejection()).contains("max-parked = 2", "max-parked-bytes = 100");
    }
}
