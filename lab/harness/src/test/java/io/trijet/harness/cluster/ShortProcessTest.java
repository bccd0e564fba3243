// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShortProcessTest {
    private static ShortProcess run(Duration patience, String script) throws Exception {
        return ShortProcess.run(List.of("sh", "-c", script), patience);
    }

    @Test
    void a_finished_process_reports_its_success_and_output() throws Exception {
        assertThat(run(Duration.ofMinutes(1), "echo formatted")).isEqualTo(new ShortProcess(true, "formatted"));
        assertThat(run(Duration.ofMinutes(1), "echo no room >&2; exit 3"))
                .isEqualTo(new ShortProcess(false, "no room"));
    }

    /// Its own child holds the pipe: that must not be waited for, either.
    @Test
    void a_hung_process_is_killed_at_its_timeout() throws Exception {
        var hung = run(Duration.ofSeconds(2), "echo begun; sleep 60 & echo $!; wait");
        assertThat(hung.succeeded()).isFalse();
        assertThat(hung.output()).startsWith("it hung for 2 s. begun");
        var child = Long.parseLong(hung.output().lines().toList().getLast());
        ProcessHandle.of(child).ifPresent(ProcessHandle::destroyForcibly);
    }
}
