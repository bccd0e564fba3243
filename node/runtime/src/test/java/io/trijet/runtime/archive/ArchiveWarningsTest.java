// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.ObjectStorage;
import io.trijet.runtime.EventLoops;
import io.trijet.runtime.SystemClock;
import io.trijet.runtime.archive.ArchiveHealth.Operation;
import io.trijet.runtime.metrics.CountingMeter;
import io.trijet.runtime.metrics.ServerMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiveWarningsTest {
    private static final Instant START = Instant.EPOCH;

    @Test
    void only_an_upload_clears_the_warning_about_uploads(@TempDir Path directory) throws Exception {
        var meter = new CountingMeter();
        // A file where the folder of new objects belongs: it can be read, and nothing can be stored.
        Files.writeString(directory.resolve("c1"), "old");
        try (var loops = new EventLoops(1, new SystemClock(), 100, Throwable::printStackTrace);
                var archive = Archive.open(new ArchiveSettings.Directory(directory), meter)) {
            var lane = loops.lane("broker-a");
            assertThat(ArchiveWarningsTest.<Long>succeeds(answer -> archive.put("c1/1", new Zeros(1), lane, answer)))
                    .isFalse();
            assertThat(ArchiveWarningsTest.<MemorySegment>succeeds(answer -> archive.get("c1", 0, 1, lane, answer)))
                    .isTrue();
            assertThat(ArchiveWarningsTest.<String>succeeds(answer -> archive.delete("c1", lane, answer)))
                    .isTrue();
            assertThat(archive.warnings()).singleElement().asString().contains("has been failing uploads");
            assertThat(meter.count(ServerMetric.ARCHIVE_CALLS_FAILED)).isEqualTo(1);

            assertThat(ArchiveWarningsTest.<Long>succeeds(answer -> archive.put("c1/1", new Zeros(1), lane, answer)))
                    .isTrue();
            assertThat(archive.warnings()).isEmpty();
        }
    }

    private static <T> boolean succeeds(Consumer<ObjectStorage.Callback<T>> call) {
        var outcome = new CompletableFuture<Boolean>();
        call.accept(new ObjectStorage.Callback<>() {
            @Override
            public void completed(T result) {
                outcome.complete(true);
            }

            @Override
            public void failed(IOException why) {
                outcome.complete(false);
            }
        });
        return outcome.join();
    }

    private static void fail(ArchiveHealth health, Operation operation, String why, Instant now) {
        health.began(operation, now);
        health.failed(operation, why, now);
    }

    @Test
    void each_kind_of_operation_has_its_warning_with_the_first_time_and_the_last_cause() {
        var health = new ArchiveHealth("s3://audits/");
        fail(health, Operation.UPLOAD, "first", START);
        fail(health, Operation.UPLOAD, "full", START.plusSeconds(10));
        fail(health, Operation.READ, "missing", START.plusSeconds(20));
        assertThat(health.warnings(START.plusSeconds(30)))
                .containsExactly(
                        "the archive s3://audits/ has been failing uploads for 30 s, so old messages stay on the nodes' disks: full",
                        "the archive s3://audits/ has been failing reads for 10 s, so archived messages cannot be read: missing");
    }

    @Test
    void a_warning_ends_when_the_node_has_stopped_trying() {
        var health = new ArchiveHealth("s3://audits/");
        var expiry = START.plus(ArchiveHealth.EXPIRY);
        fail(health, Operation.UPLOAD, "full", START);
        assertThat(health.warnings(expiry)).hasSize(1);
        assertThat(health.warnings(expiry.plusSeconds(1))).isEmpty();
    }

    @Test
    void a_warning_stays_while_the_next_attempt_runs() {
        var health = new ArchiveHealth("s3://audits/");
        fail(health, Operation.UPLOAD, "full", START);
        health.began(Operation.UPLOAD, START.plusSeconds(10));
        assertThat(health.warnings(START.plus(ArchiveHealth.EXPIRY.multipliedBy(2))))
                .hasSize(1);
    }
}
