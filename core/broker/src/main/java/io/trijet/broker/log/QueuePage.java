// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.request.RequestSteps;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    private static final int PARALLEL_LOADS = 32;
    /// The maximum number of entries per task. A page may have to skip all those of a damaged kept file.
    private static final Tunable STEP_ENTRIES = new Tunable("QueuePage.STEP_ENTRIES", 256, 1);
    /// The time after which reading yields. Each message of a batch costs the checksum of the whole record.
    private static final long STEP_NANOS = 5_000_000;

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
    /// times out first.
    public static void read(
            ShardContext context, Source source, Range wanted, RequestSteps steps, Consumer<QueuePage> whenRead) {
        var reading = new Reading(context, source, wanted, steps, whenRead);
        switch (wanted.start) {
            case Start.Offset(long queueOffset) -> reading.startAt(queueOffset);
            case Start.Time(long millis) -> {
                var search = source.times.firstFrom(wanted.queue, millis);
                steps.read(() -> offset(search, wanted), reading::startAt);
            }
        }
    }

    /// Completes a search by time. If it hits a corrupt message, whose time is unknown, returns an offset that
    /// includes the whole queue.
    private static long offset(StoreTimes.Search search, Range wanted) throws IOException {
        try {
            return search.offset();
        } catch (CorruptRecordException _) {
            return wanted.isBackwards ? Long.MAX_VALUE : 0;
        }
    }

    /// A page that is being read. After a wait it continues where it stopped.
    private static final class Reading {
        private final ShardContext context;
        private final Source source;
        private final Range wanted;
        private final RequestSteps steps;
        private final Consumer<QueuePage> whenRead;
        private final long deadlineNanos;
        private final List<MemorySegment> found = new ArrayList<>();
        private long bytes;
        private long next;

        /// Whether the page ended at a message that must be fetched from the archive.
        private boolean isAwaited;

        Reading(ShardContext context, Source source, Range wanted, RequestSteps steps, Consumer<QueuePage> whenRead) {
            this.context = context;
            this.source = source;
            this.wanted = wanted;
            this.steps = steps;
            this.whenRead = whenRead;
            deadlineNanos = context.clock().nanos() + context.config().limits().get(Limit.REQUEST_BUDGET) - PAUSE_NANOS;
        }

        void startAt(long queueOffset) {
            next = queueOffset;
            steps.retaining(() -> bytes).run(this::readRest);
        }

        private void readRest() throws IOException, ColdReadException {
            long min = source.queues.minOffset(wanted.queue);
            long max = source.queues.maxOffset(wanted.queue);
            long end = wanted.isBackwards ? min : max;
            next = Math.clamp(next, min, max);
            isAwaited = false;
            int left = context.tuned(STEP_ENTRIES);
            long begunNanos = context.clock().nanos();
            while (left > 0 && next != end && CachedReads.attemptAhead(this::addNext, this::distances, this::touch)) {
                next += wanted.isBackwards ? -1 : 1;
                left = context.clock().nanos() - begunNanos < STEP_NANOS ? left - 1 : 0;
            }
            if (left == 0 && next != end) steps.yieldThen(this::readRest);
            else if (isAwaited && found.isEmpty()) steps.after(PAUSE_NANOS, this::readRest);
            else whenRead.accept(new QueuePage(found, next, next == end));
        }

        /// Returns the distances of the later messages that are loaded together with a cold one.
        private Stream<Integer> distances() {
            return IntStream.range(1, Math.min(PARALLEL_LOADS, wanted.count - found.size()))
                    .boxed();
        }

        private Optional<QueueEntry> entryAhead(int distance) throws IOException {
            return source.queues.get(wanted.queue, wanted.isBackwards ? next - 1 - distance : next + distance);
        }

        /// Probes a later message, unless so many of its size would not fit on the page.
        private long touch(int distance) throws IOException {
            var entry = entryAhead(distance);
            boolean mayFit =
                    entry.isPresent() && bytes + (long) distance * entry.get().size() <= MAX_BYTES;
            return mayFit ? source.finder.touch(entry.get().record()) : 0;
        }

        /// Adds the next message to the page. Returns false if the page is full or must wait for the archive.
        private boolean addNext() throws IOException {
            var entry = entryAhead(0);
            if (entry.isEmpty()) return true;
            var place = entry.get();
            boolean isFull = found.size() >= wanted.count || (bytes > 0 && bytes + place.size() > MAX_BYTES);
            if (isFull) return false;
            isAwaited = context.clock().nanos() - deadlineNanos < 0
                    && source.finder.archived(place.record()).isPresent();
            if (isAwaited) return false;
            source.finder.bytesAt(place.record(), place.position()).ifPresent(found::add);
            bytes += place.size();
            return true;
        }
    }
}
