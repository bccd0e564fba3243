// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.rounds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PollingTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(1);

    private final AtomicInteger asked = new AtomicInteger();

    private void failUntil(int attempt) throws IOException {
        if (asked.incrementAndGet() < attempt) throw new IOException("attempt " + asked);
    }

    @Test
    void polling_returns_the_first_accepted_result_or_the_last_one_at_the_timeout() throws InterruptedException {
        assertThat(Polling.poll(LONG, PAUSE, asked::incrementAndGet, answer -> answer == 3))
                .isEqualTo(3);
        assertThat(Polling.poll(Duration.ZERO, PAUSE, asked::incrementAndGet, _ -> false))
                .isGreaterThan(3);
    }

    @Test
    void a_failing_action_is_retried_until_the_timeout() throws Exception {
        Polling.retry(LONG, PAUSE, () -> failUntil(3));
        assertThat(asked).hasValue(3);

        assertThatThrownBy(() -> Polling.retry(Duration.ZERO, PAUSE, () -> failUntil(Integer.MAX_VALUE)))
                .isInstanceOf(IOException.class);
    }

    @Test
    void waiting_goes_on_for_as_long_as_there_is_progress() throws InterruptedException {
        assertThat(Polling.whileProgressing(LONG, PAUSE, asked::incrementAndGet, () -> asked.get() > 5))
                .isTrue();
        assertThat(Polling.whileProgressing(Duration.ZERO, PAUSE, () -> 1, () -> false))
                .isFalse();
    }
}
