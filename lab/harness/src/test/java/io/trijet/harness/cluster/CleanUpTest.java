// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class CleanUpTest {
    @Test
    void a_cancelled_command_still_removes_what_it_made() {
        var isDone = new AtomicBoolean();
        var neverOpened = new CountDownLatch(1);
        var cleanUp = CleanUp.of("remove", () -> {
            try {
                // Waits as for a process to end; an interrupt would end it early.
                var _ = neverOpened.await(20, TimeUnit.MILLISECONDS);
                isDone.set(true);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        Thread.currentThread().interrupt();

        cleanUp.close();

        assertThat(isDone).isTrue();
        assertThat(Thread.interrupted()).isTrue();
    }
}
