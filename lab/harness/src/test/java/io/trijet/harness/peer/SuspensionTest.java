// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.machine.ProcessUsage;
import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class SuspensionTest {
    private final Process peer = new ProcessBuilder("cat").start();

    SuspensionTest() throws IOException {}

    @AfterEach
    void killPeer() {
        peer.destroyForcibly();
    }

    @Test
    void a_process_is_stopped_until_the_suspension_ends() throws Exception {
        var suspension = Suspension.begin(List.of(peer.pid()));
        awaitStopped(true);

        suspension.end();

        assertThat(ProcessUsage.isStopped(peer.pid())).isFalse();
    }

    @Test
    void no_process_stays_stopped_if_another_has_exited() throws Exception {
        var exited = new ProcessBuilder("true").start();
        exited.waitFor();

        assertThatThrownBy(() -> Suspension.begin(List.of(peer.pid(), exited.pid())))
                .hasMessageContaining("could not be suspended");
        assertThat(ProcessUsage.isStopped(peer.pid())).isFalse();
    }

    @Test
    void no_process_stays_stopped_if_the_harness_is_killed() throws Exception {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var classPath = System.getProperty("java.class.path");
        var harness =
                new ProcessBuilder(java, "-cp", classPath, Harness.class.getName(), Long.toString(peer.pid())).start();
        try {
            awaitStopped(true);
        } finally {
            harness.toHandle().destroyForcibly();
        }

        awaitStopped(false);
    }

    private void awaitStopped(boolean isStopped) throws IOException, InterruptedException {
        boolean isReached = Polling.until(
                Duration.ofMinutes(1), Duration.ofMillis(10), () -> ProcessUsage.isStopped(peer.pid()) == isStopped);
        assertThat(isReached).as("stopped is %s", isStopped).isTrue();
    }

    /// A program that suspends a process until its own standard input closes.
    static final class Harness {
        private Harness() {}

        public static void main(String[] arguments) throws Exception {
            var suspension = Suspension.begin(List.of(Long.parseLong(arguments[0])));
            System.in.readAllBytes();
            suspension.end();
        }
    }
}
