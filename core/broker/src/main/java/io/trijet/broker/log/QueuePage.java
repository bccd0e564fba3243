// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.cluster.config.Limit;
import io.trijet.shard.ShardContext;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.message.MessageFinder;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A page of a queue's messages, read from this replica whether or not it is the leader, for operators who browse a
/// topic.
///
/// `messages` are stored messages in the order in which they were read; corrupt ones are omitted. `next` is where to
/// continue; `isAtEnd` is true if nothing follows.
public record QueuePage(List<MemorySegment> messages, long next, boolean isAtEnd) {
    /// The maximum size of a page, which keeps a read from blocking the lane. A single message may exceed it.
    private static final int MAX_BYTES = 1 << 20;
    /// The delay before retrying a page that starts with an archived message.
    private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    public QueuePage {
        messages = List.copyOf(messages);
    }

    /// The point between two messages of a queue at which a page starts.
    public sealed interface Start {
        /// The point before the message with this queue offset.
        record Offset(long queueOffset) implements Start {}

        /// The point before the first message that was stored at or after this time.
        record Time(long millis) implements Start {}
    }

    /// The range to read: at most `count` messages after `start`, or with `isBackwards` those before it, newest
    /// first.
    public record Range(QueueKey queue, Start start, boolean isBackwards, int count) {}

    /// The indexes and the finder with which messages are read.
    public record Source(ConsumeQueues queues, StoreTimes times, MessageFinder finder) {}

    /// Reads a page of messages, on the shard's lane. The page ends early at a message that must be fetched from
    /// the archive. If that would leave the page empty, waits for the fetch, and skips the message if the request
    /// times out first. Retries run on the executor `guard`.
    public static void read(
            ShardContext context, Source source, Range wanted, Executor guard, Consumer<QueuePage> whenRead) {
        long deadline = context.clock().nanos() + context.config().limits().get(Limit.REQUEST_BUDGET) - PAUSE_NANOS;
        Executor later = attempt -> context.after(PAUSE_NANOS, () -> guard.execute(attempt));
        read(source, wanted, () -> context.clock().nanos() - deadline >= 0, later, whenRead);
    }

    private static void read(
            Source source, Range wanted, BooleanSupplier isOver, Executor later, Consumer<QueuePage> whenRead) {
        var reading = new Reading(source, wanted.count, !isOver.getAsBoolean());
        var page = read(source, wanted, reading);
        if (reading.isAwaited && page.messages.isEmpty())
            later.execute(() -> read(source, wanted, isOver, later, whenRead));
        else whenRead.accept(page);
    }

    private static QueuePage read(Source source, Range wanted, Reading reading) {
        try {
            return wanted.isBackwards ? before(source, wanted, reading) : after(source, wanted, reading);
        } catch (IOException e) {
            throw new UncheckedIOException("queue " + wanted.queue, e);
        }
    }

    private static QueuePage after(Source source, Range wanted, Reading reading) throws IOException {
        long end = source.queues.maxOffset(wanted.queue);
        long next = offset(source, wanted);
        while (next < end && reading.add(source.queues.get(wanted.queue, next))) next++;
        return new QueuePage(reading.found, next, next >= end);
    }

    private static QueuePage before(Source source, Range wanted, Reading reading) throws IOException {
        long begin = source.queues.minOffset(wanted.queue);
        long next = offset(source, wanted);
        while (next > begin && reading.add(source.queues.get(wanted.queue, next - 1))) next--;
        return new QueuePage(reading.found, next, next <= begin);
    }

    private static long offset(Source source, Range wanted) throws IOException {
        long from = switch (wanted.start) {
            case Start.Offset(long queueOffset) -> queueOffset;
            case Start.Time(long millis) -> firstFrom(source, wanted, millis);
        };
        return Math.clamp(from, source.queues.minOffset(wanted.queue), source.queues.maxOffset(wanted.queue));
    }

    /// Returns the first offset stored at or after `millis`. If the search hits a corrupt message, whose time is
    /// unknown, returns an offset that includes the whole queue.
    private static long firstFrom(Source source, Range wanted, long millis) throws IOException {
        try {
            return source.times.firstFrom(wanted.queue, millis);
        } catch (CorruptRecordException _) {
            return wanted.isBackwards ? Long.MAX_VALUE : 0;
        }
    }

    /// Messages read so far.
    private static final class Reading {
        private final MessageFinder finder;
        private final int count;
        private final boolean waits;
        /// Whether the page ended at a message that must be fetched from the archive.
        private boolean isAwaited;

        private final List<MemorySegment> found = new ArrayList<>();
        private long bytes;

        Reading(Source source, int count, boolean waits) {
            this.finder = source.finder;
            this.count = count;
            this.waits = waits;
        }

        /// Adds the entry's message to the page. Returns false if the page is full or must wait for the
        /// archive.
        boolean add(Optional<QueueEntry> entry) {
            if (entry.isEmpty()) return true;
            var place = entry.get();
            boolean isFull = found.size() >= count || (bytes > 0 && bytes + place.size() > MAX_BYTES);
            if (isFull) return false;
            isAwaited = waits && finder.archived(place.record()).isPresent();
            if (isAwaited) return false;
            bytes += place.size();
            finder.bytesAt(place.record(), place.position()).ifPresent(found::add);
            return true;
        }
    }
}
