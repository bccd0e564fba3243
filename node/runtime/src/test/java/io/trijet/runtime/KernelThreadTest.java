// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.runtime.KernelThread.State;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class KernelThreadTest {
    @Test
    void the_thread_state_is_parsed_whatever_the_thread_name_contains() {
        assertThat(KernelThread.parse("12 (lane-1-1) D 1 12 0")).isEqualTo(State.UNINTERRUPTIBLE);
        assertThat(KernelThread.parse("12 (a) R (b) R) S 1 12 0")).isEqualTo(State.OTHER);
        assertThat(KernelThread.parse("12 (lane) R 1")).isEqualTo(State.RUNNABLE);
        assertThat(KernelThread.parse("")).isEqualTo(State.UNKNOWN);
        assertThat(KernelThread.parse("12 (lane)")).isEqualTo(State.UNKNOWN);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_thread_that_has_ended_has_no_known_state() throws Exception {
        var found = new CompletableFuture<KernelThread>();
        var mayEnd = new CountDownLatch(1);
        var thread = Thread.ofPlatform().start(() -> {
            found.complete(KernelThread.current());
            try {
                mayEnd.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        assertThat(found.get().state()).isNotEqualTo(State.UNKNOWN);
        assertThat(KernelThread.current().state()).as("the thread that asks").isEqualTo(State.RUNNABLE);
        mayEnd.countDown();
        thread.join();
        while (found.get().state() != State.UNKNOWN) Thread.onSpinWait();
    }
}
