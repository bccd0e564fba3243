// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/// The measured speed of a disk's uncached reads.
///
/// - `readMillis`: the mean time of a random read of 4 KiB.
/// - `parallelReadsPerSecond`: the rate of such reads by `READERS` threads.
/// - `sequentialBytesPerSecond`: the throughput of adjacent reads of 1 MiB, with eight in flight.
public record DiskSpeed(double readMillis, double parallelReadsPerSecond, double sequentialBytesPerSecond) {
    public static final int READERS = 32;
    private static final int SEQUENTIAL_READERS = 8;
    private static final int READS_EACH = 64;
    private static final int FILE_BYTES = 128 << 20;
    private static final int PAGE_BYTES = 4096;
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int POSIX_FADV_RANDOM = 1;

    /// A prime number of pages, so that steps of this size visit each page of the file once.
    private static final long RANDOM_STEP_BYTES = 7919L * PAGE_BYTES;

    /// Measures the disk of a directory with a temporary file.
    public static DiskSpeed of(Path directory) throws IOException, InterruptedException {
        var path = Files.createTempFile(directory, "trijet-probe-", "");
        int file = Libc.open(path, Libc.O_RDWR);
        try {
            Files.delete(path);
            fill(file);
            Libc.call("posix_fadvise", file, 0, 0, POSIX_FADV_RANDOM);
            double chunks =
                    readsPerSecond(file, SEQUENTIAL_READERS, FILE_BYTES / CHUNK_BYTES, CHUNK_BYTES, CHUNK_BYTES);
            double parallel = readsPerSecond(file, READERS, READERS * READS_EACH, PAGE_BYTES, RANDOM_STEP_BYTES);
            double serial = readsPerSecond(file, 1, READS_EACH, PAGE_BYTES, RANDOM_STEP_BYTES);
            return new DiskSpeed(1000 / serial, parallel, chunks * CHUNK_BYTES);
        } finally {
            Libc.call("close", file);
        }
    }

    private static void fill(int file) throws IOException {
        var bytes = new byte[CHUNK_BYTES];
        ThreadLocalRandom.current().nextBytes(bytes);
        try (var arena = Arena.ofConfined()) {
            var chunk = arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
            for (int at = 0; at < FILE_BYTES; at += CHUNK_BYTES)
                if (Libc.call("write", file, chunk.address(), CHUNK_BYTES) != CHUNK_BYTES)
                    throw new IOException("cannot write a file to measure the disk");
        }
        Libc.call("fsync", file);
    }

    private static double readsPerSecond(int file, int readers, int count, int bytes, long stepBytes)
            throws IOException, InterruptedException {
        CacheEviction.evictUnmapped(file);
        var next = new AtomicLong();
        var readBytes = new AtomicLong();
        Runnable reader = () -> {
            try (var arena = Arena.ofConfined()) {
                long buffer = arena.allocate(bytes).address();
                for (long i = next.getAndIncrement(); i < count; i = next.getAndIncrement())
                    readBytes.addAndGet(Libc.call("pread", file, buffer, bytes, i * stepBytes % FILE_BYTES));
            }
        };
        long began = System.nanoTime();
        var threads = Stream.generate(() -> Thread.ofPlatform().start(reader))
                .limit(readers)
                .toList();
        for (var thread : threads) thread.join();
        if (readBytes.get() != (long) count * bytes) throw new IOException("a read failed while the disk was measured");
        return count * 1e9 / (System.nanoTime() - began);
    }

    /// Returns how many reads the disk served at once, by Little's law.
    public double queueDepth() {
        return parallelReadsPerSecond * readMillis / 1000;
    }
}
