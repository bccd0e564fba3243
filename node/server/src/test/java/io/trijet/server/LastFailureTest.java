// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.runtime.Exit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastFailureTest {
    private static final Instant NOW = Instant.parse("2026-12-21T18:00:00Z");

    @TempDir
    private Path data;

    /// What the Java runtime throws when the operating system refuses, as a lane gets it.
    private Throwable rejectedWrite() throws IOException {
        var file = Files.createFile(data.resolve("log"));
        try (var readOnly = FileChannel.open(file, StandardOpenOption.READ)) {
            Files.delete(file);
            Files.size(file);
            throw new AssertionError("the file is gone, and still has a size: " + readOnly.size());
        } catch (IOException e) {
            return new UncheckedIOException("broker-a on n0 cannot go on", new IOException("write", e));
        }
    }

    @Test
    void the_last_failure_is_reported_until_a_clean_shutdown_clears_it() throws IOException {
        assertThat(LastFailure.in(data)).isEmpty();
        try (var file = FailureFile.open(data)) {
            assertThat(LastFailure.in(data)).isEmpty();
            file.write(LastFailure.of(rejectedWrite(), NOW));
        }
        try (var file = FailureFile.open(data)) {
            var reported = LastFailure.in(data).orElseThrow();
            assertThat(reported.at()).isEqualTo(NOW);
            assertThat(reported.isOfDisk()).isTrue();
            assertThat(reported.warning())
                    .contains("because its disk failed", "NoSuchFileException", "replace the disk");
            file.clear();
        }
        assertThat(LastFailure.in(data)).isEmpty();
    }

    @Test
    void the_file_takes_a_reason_of_any_length_without_growing() throws IOException {
        try (var file = FailureFile.open(data)) {
            long before = Files.size(data.resolve(FailureFile.NAME));
            file.write(new LastFailure(NOW, false, "x\n".repeat(5_000)));
            assertThat(Files.size(data.resolve(FailureFile.NAME))).isEqualTo(before);
        }
        assertThat(LastFailure.in(data).orElseThrow().reason()).startsWith("x x x");
    }

    @Test
    void an_internal_error_is_not_classified_as_a_disk_failure() {
        var diverged = new UncheckedIOException("cannot go on", new IOException("the log of n1 goes on differently"));
        assertThat(LastFailure.of(diverged, NOW).isOfDisk()).isFalse();
        assertThat(LastFailure.of(new IllegalStateException("a fault"), NOW).isOfDisk())
                .isFalse();
    }

    @Test
    void without_a_recorded_reason_the_exit_code_distinguishes_a_disk_failure_from_a_kill() {
        assertThat(LastFailure.ofExit(Exit.INTERNAL, NOW).isOfDisk()).isTrue();
        assertThat(LastFailure.ofExit(137, NOW).isOfDisk()).isFalse();
        assertThat(LastFailure.ofExit(137, NOW).warning()).contains("killed or crashed, exit code 137");
    }

    @Test
    void a_damaged_line_yields_no_failure() {
        assertThat(LastFailure.parse("yesterday disk broken")).isEmpty();
        assertThat(LastFailure.parse("\0\0\0")).isEmpty();
    }
}
