// SPDX-License-Identifier: Apache-2.0
package io.trijet.offline.doctor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Measures the fsync latency of a small write in the data directory, and how full its disk is.
final class DiskCheck {
    private static final String SUBJECT = "disk";
    private static final int WRITES = 50;
    private static final int BLOCK_BYTES = 4096;
    private static final Duration SLOW = Duration.ofMillis(20);
    /// The disk usage from which the oldest messages may be deleted before their retention expires.
    private static final double FULL = 0.85;

    private DiskCheck() {}

    static List<CheckResult> run(Path data) {
        var place = data.toAbsolutePath().normalize();
        while (!Files.isDirectory(place) && place.getParent() != null) place = place.getParent();
        try {
            return List.of(latency(place), freeSpace(place));
        } catch (IOException e) {
            return List.of(CheckResult.problem(
                    SUBJECT,
                    place + " cannot be written: " + e,
                    "make the user that runs the node the owner of the directory"));
        }
    }

    private static CheckResult latency(Path place) throws IOException {
        var nanos = new long[WRITES];
        var file = Files.createTempFile(place, "doctor", ".tmp");
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (int i = 0; i < WRITES; i++) {
                long began = System.nanoTime();
                channel.write(ByteBuffer.allocate(BLOCK_BYTES), (long) i * BLOCK_BYTES);
                channel.force(false);
                nanos[i] = System.nanoTime() - began;
            }
        } finally {
            Files.delete(file);
        }
        Arrays.sort(nanos);
        long median = nanos[WRITES / 2];
        var found = String.format(
                Locale.ROOT,
                "a write with fsync takes %.1f ms (median of %d, maximum %.1f ms)",
                median / 1e6,
                WRITES,
                nanos[WRITES - 1] / 1e6);
        if (median < SLOW.toNanos()) return CheckResult.ok(SUBJECT, found);
        return CheckResult.warning(
                SUBJECT,
                found,
                "every acknowledgement waits for this: use a faster disk, or a dedicated one for the data");
    }

    private static CheckResult freeSpace(Path place) throws IOException {
        var store = Files.getFileStore(place);
        double used = 1 - (double) store.getUsableSpace() / Math.max(1, store.getTotalSpace());
        var found = String.format(Locale.ROOT, "%.0f %% full, %d MiB free", used * 100, store.getUsableSpace() >> 20);
        if (used < FULL) return CheckResult.ok(SUBJECT, found);
        return CheckResult.warning(
                SUBJECT,
                found,
                "at 85 % the oldest messages may be deleted, and at 95 % sends are rejected: free disk space");
    }
}
