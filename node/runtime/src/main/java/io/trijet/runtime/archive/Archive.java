// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.environment.Lane;
import io.trijet.environment.Meter;
import io.trijet.environment.ObjectStorage;
import io.trijet.runtime.metrics.ServerMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Makes the calls of lanes on threads of its own, so that no lane waits for a disk elsewhere or the network.
///
/// Reads have other threads than all else: a consumer does not wait for an upload, or for a thousand deletions.
public final class Archive implements ObjectStorage, AutoCloseable {
    private static final int READERS = 8;
    private static final int WRITERS = 2;

    private final Store store;
    private final Meter meter;
    private final ExecutorService readers;
    private final ExecutorService writers;
    /// The last failure, until something succeeds.
    private final AtomicReference<@Nullable Trouble> trouble = new AtomicReference<>();

    private record Trouble(Instant since, String why) {}

    private interface Work<T> {
        T get() throws IOException;
    }

    private Archive(Store store, Meter meter) {
        this.store = store;
        this.meter = meter;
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
    public void put(String name, Content content, Lane lane, Answer<Long> answer) {
        call(writers, lane, answer, () -> {
            try (content) {
                return store.put(name, content);
            }
        });
    }

    @Override
    public void get(String name, long position, int bytes, Lane lane, Answer<MemorySegment> answer) {
        call(readers, lane, answer, () -> MemorySegment.ofArray(store.get(name, position, bytes)));
    }

    @Override
    public void delete(String name, Lane lane, Answer<String> answer) {
        call(writers, lane, answer, () -> {
            store.delete(name);
            return name;
        });
    }

    private <T> void call(ExecutorService threads, Lane lane, Answer<T> answer, Work<T> work) {
        try {
            threads.execute(() -> {
                try {
                    var result = work.get();
                    trouble.set(null);
                    lane.post(() -> answer.came(result));
                } catch (IOException e) {
                    failed(lane, answer, e);
                } catch (RuntimeException e) {
                    failed(lane, answer, new IOException(store.place() + " failed: " + e, e));
                }
            });
        } catch (RejectedExecutionException _) {
            lane.post(() -> answer.failed(new IOException("the node is stopping")));
        }
    }

    private void failed(Lane lane, Answer<?> answer, IOException why) {
        meter.add(ServerMetric.ARCHIVE_CALLS_FAILED, 1);
        trouble.accumulateAndGet(
                new Trouble(Instant.now(), String.valueOf(why.getMessage())),
                (before, now) -> before == null || now == null ? now : new Trouble(before.since, now.why));
        lane.post(() -> answer.failed(why));
    }

    /// What an operator has to see to: nothing is lost meanwhile, but old messages cannot be read, or stay on the
    /// nodes' disks. Any thread.
    public List<String> warnings() {
        return Optional.ofNullable(trouble.get())
                .map(known -> "the archive " + store.place() + " has failed for "
                        + Duration.between(known.since, Instant.now()).toSeconds()
                        + " s: old messages stay on the nodes' disks, and those in the archive cannot be read: "
                        + known.why)
                .stream()
                .toList();
    }

    /// What is under way may end or not.
    @Override
    public void close() {
        readers.shutdownNow();
        writers.shutdownNow();
        store.close();
    }
}
