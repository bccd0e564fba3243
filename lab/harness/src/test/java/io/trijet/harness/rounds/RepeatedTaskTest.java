// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.rounds;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class RepeatedTaskTest {
    @Test
    void the_task_runs_repeatedly() throws InterruptedException {
        var left = new CountDownLatch(3);
        try (var rounds = RepeatedTask.withFixedDelay(Duration.ofMillis(1), "test", left::countDown)) {
            rounds.start();
            left.await();
        }
        assertThat(left.getCount()).isZero();
    }

    @Test
    void closing_ends_the_last_round_and_waits_for_it() throws InterruptedException {
        var begun = new CountDownLatch(1);
        var hasEnded = new AtomicBoolean();
        try (var rounds = RepeatedTask.after(Duration.ZERO, "test", () -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } finally {
                hasEnded.set(true);
            }
        })) {
            rounds.start();
            begun.await();
        }
        assertThat(hasEnded).isTrue();
    }

    @Test
    void a_task_that_was_never_started_closes_without_running() {
        var hasRun = new AtomicBoolean();
        RepeatedTask.withFixedDelay(Duration.ZERO, "test", () -> hasRun.set(true))
                .close();
        assertThat(hasRun).isFalse();
    }
}
