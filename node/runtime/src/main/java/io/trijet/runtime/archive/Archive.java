// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.ObjectStorage;
import io.trijet.runtime.archive.ArchiveHealth.Operation;
import io.trijet.runtime.metrics.ServerMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/// Runs the lanes' archive calls on dedicated threads, so that no lane waits for a remote disk or the network.
///
/// Reads have their own threads, so a consumer does not wait behind an upload or a thousand deletions.
public final class Archive implements ObjectStorage, AutoCloseable {
    private static final int READERS = 8;
    private static final int WRITERS = 2;

    private final Store store;
    private final Meter meter;
    private final ExecutorService readers;
    private final ExecutorService writers;
    private final ArchiveHealth health;

    private interface Work<T> {
        T get() throws IOException;
    }

    private Archive(Store store, Meter meter) {
        this.store = store;
        this.meter = meter;
        health = new ArchiveHealth(store.location());
        readers = threads("archive-read", READERS);
        writers = threads("archive-write", WRITERS);
    }

    public static Archive open(ArchiveSettings settings, Meter meter) {
        return new Archive(
                switch (settings) {
                    case ArchiveSettings.Directory(var path) -> new DirectoryStore(path);
                    case ArchiveSettings.Bucket bucket -> new BucketStore(bucket);
                },
                meter);
    }

    private static ExecutorService threads(String name, int count) {
        return Executors.newFixedThreadPool(
                count, Thread.ofPlatform().daemon().name(name + "-", 0).factory());
    }

    @Override
    public void put(String name, Content content, Lane lane, Callback<Long> answer) {
        call(Operation.UPLOAD, lane, answer, () -> {
            try (content) {
                return store.put(name, content);
            }
        });
    }

    @Override
    public void get(String name, long position, int bytes, Lane lane, Callback<MemorySegment> answer) {
        call(Operation.READ, lane, answer, () -> MemorySegment.ofArray(store.get(name, position, bytes)));
    }

    @Override
    public void delete(String name, Lane lane, Callback<String> answer) {
        call(Operation.DELETE, lane, answer, () -> {
            store.delete(name);
            return name;
        });
    }

    private <T> void call(Operation operation, Lane lane, Callback<T> answer, Work<T> work) {
        var threads = operation == Operation.READ ? readers : writers;
        try {
            threads.execute(() -> {
                health.began(operation, Instant.now());
                try {
                    var result = work.get();
                    health.succeeded(operation);
                    lane.post(() -> answer.completed(result));
                } catch (IOException e) {
                    failed(operation, lane, answer, e);
                } catch (RuntimeException e) {
                    failed(operation, lane, answer, new IOException(store.location() + " failed: " + e, e));
                }
            });
        } catch (RejectedExecutionException _) {
            lane.post(() -> answer.failed(new IOException("the node is shutting down")));
        }
    }

    private void failed(Operation operation, Lane lane, Callback<?> answer, IOException why) {
        meter.add(ServerMetric.ARCHIVE_CALLS_FAILED, 1);
        health.failed(operation, String.valueOf(why.getMessage()), Instant.now());
        lane.post(() -> answer.failed(why));
    }

    /// Returns warnings about failing archive operations. No data is lost while they fail, but old messages cannot
    /// be read, or stay on the nodes' disks. Thread-safe.
    public List<String> warnings() {
        return health.warnings(Instant.now());
    }

    /// Closes the archive without waiting. Calls in flight may or may not complete.
    @Override
    public void close() {
        readers.shutdownNow();
        writers.shutdownNow();
        store.close();
    }
}
