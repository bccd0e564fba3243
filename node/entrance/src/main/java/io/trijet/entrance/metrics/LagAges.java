// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.trijet.broker.log.QueuePlace;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.shard.statistics.StatisticsPart;
import io.trijet.shard.view.NodeView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Estimates how long messages have been waiting for their consumers. Thread-safe.
///
/// The index gives the position of a message, and a `LogTimeline` the time of that position, so nothing is held per
/// queue. Only messages stored before this process's first scrape are read. A result is remembered, within
/// `StatisticsPart.LAG_AGES`, until the consumer group moves on.
final class LagAges {
    /// The maximum number of messages that one metrics scrape reads from the log to get their store times. Only
    /// messages older than this process's first scrape need to be read. Until one is read, its age is measured from
    /// that first scrape, and so is too low.
    static final int READ_PER_SCRAPE = 64;
    /// The time limit for one scrape's lookups. The next scrape continues where this one stopped.
    static final Duration LOOKUP_TIME = Duration.ofSeconds(2);

    private static final int KNOWN_BYTES = 110;

    private final LongSupplier nanos;
    private final LongSupplier wallMillis;
    private final MemoryAccount memory;
    private final long maxBytes;
    private final Map<String, LogTimeline> timelines = new ConcurrentHashMap<>();
    private final Map<TopicLag.Series, Known> known = new ConcurrentHashMap<>();
    /// The index, among all pairs of consumer group and topic, at which the next metrics scrape resumes its
    /// lookups.
    private volatile int passedCount;

    /// The estimated store time of a message. If `isFinal` is false, the estimate is provisional and the message
    /// may be older.
    private record Stored(long nanos, boolean isFinal) {
        Stored earlier(Stored other) {
            return new Stored(other.nanos - nanos < 0 ? other.nanos : nanos, isFinal && other.isFinal);
        }
    }

    /// The cached lookup for one consumer group and topic: a hash that identifies its oldest unconsumed messages,
    /// the store time of the oldest, and when a scrape last used the entry.
    private record Known(long fingerprint, Stored stored, long seenNanos) {}

    LagAges(MemoryBudget budget, LongSupplier nanos, LongSupplier wallMillis) {
        this.nanos = nanos;
        this.wallMillis = wallMillis;
        memory = budget.open(MemoryHolder.METRIC_SAMPLES);
        maxBytes = StatisticsPart.LAG_AGES.limitBytes(budget);
    }

    /// Starts a scrape, and records the current end of each shard's log.
    Scrape begin(NodeView view, MessageLocator locator) {
        for (var shard : view.shards())
            timelines.computeIfAbsent(shard.name(), _ -> new LogTimeline()).note(nanos.getAsLong(), shard.indexedEnd());
        return new Scrape(locator);
    }

    private long heapBytes() {
        return (long) timelines.size() * LogTimeline.HEAP_BYTES + (long) known.size() * KNOWN_BYTES;
    }

    /// The lookups of one scrape. Owned by its thread.
    final class Scrape {
        private final MessageLocator locator;
        private final long begunNanos = nanos.getAsLong();
        private final int firstTurn = passedCount;
        private long leftNanos = LOOKUP_TIME.toNanos();
        private int readsLeft = READ_PER_SCRAPE;
        private int lagCount;
        private int nextTurn;

        private Scrape(MessageLocator locator) {
            this.locator = locator;
        }

        /// Returns the age of the oldest unconsumed message. If this scrape has no time to look it up, falls
        /// back to the cached store time, or returns empty if none is cached.
        OptionalDouble millis(TopicLag lag) {
            if (lag.messages() == 0) return OptionalDouble.of(0);
            var last = Optional.ofNullable(known.get(lag.series()));
            boolean hasTurn = lagCount++ >= firstTurn && leftNanos > 0;
            var found = last.filter(one -> one.stored.isFinal && one.fingerprint == lag.fingerprint())
                    .or(() -> hasTurn ? lookUp(lag) : Optional.empty())
                    .or(() -> last);
            if (found.isEmpty()) return OptionalDouble.empty();
            var stored = found.get().stored;
            if (last.isPresent() || heapBytes() < maxBytes)
                known.put(lag.series(), new Known(found.get().fingerprint, stored, nanos.getAsLong()));
            return OptionalDouble.of(Math.max(0, nanos.getAsLong() - stored.nanos) / 1e6);
        }

        private Optional<Known> lookUp(TopicLag lag) {
            long deadlineNanos = nanos.getAsLong() + leftNanos;
            var oldest = Optional.of(new Stored(begunNanos, true));
            for (var shard : lag.oldest().entrySet())
                oldest = oldest.flatMap(others ->
                        oldest(shard.getKey(), shard.getValue(), deadlineNanos).map(others::earlier));
            leftNanos = deadlineNanos - nanos.getAsLong();
            // An interrupted lookup runs first in the next scrape, unless it already had the whole time
            // limit.
            if (leftNanos <= 0) nextTurn = Math.max(firstTurn + 1, oldest.isPresent() ? lagCount : lagCount - 1);
            return oldest.map(stored -> new Known(lag.fingerprint(), stored, begunNanos));
        }

        private Optional<Stored> oldest(String shard, List<QueuePlace> places, long deadlineNanos) {
            var positions = new ArrayList<Long>();
            while (positions.size() < places.size()) {
                if (nanos.getAsLong() - deadlineNanos >= 0) return Optional.empty();
                if (!positions.addAll(locator.positions(shard, places.subList(positions.size(), places.size()))))
                    return Optional.empty();
            }
            long lowest = Collections.min(positions);
            return Optional.of(date(shard, places.get(positions.indexOf(lowest)), lowest));
        }

        private Stored date(String shard, QueuePlace place, long position) {
            var timeline = Objects.requireNonNull(timelines.get(shard));
            var sampled = new Stored(
                    timeline.nanosBefore(position),
                    position == QueuePlace.DELETED || !timeline.isBeforeFirst(position));
            if (sampled.isFinal || position == QueuePlace.UNKNOWN || readsLeft-- <= 0) return sampled;
            return locator.storedMillis(shard, place)
                    .map(millis -> TimeUnit.MILLISECONDS.toNanos(Math.max(0, wallMillis.getAsLong() - millis)))
                    .map(ageNanos -> new Stored(nanos.getAsLong() - ageNanos, true))
                    .orElse(sampled);
        }

        /// Ends the scrape after all consumer groups and topics were visited, and evicts the cache entries of
        /// those that no longer lag.
        void end() {
            known.values().removeIf(one -> one.seenNanos - begunNanos < 0);
            passedCount = nextTurn < lagCount ? nextTurn : 0;
            memory.set(heapBytes());
        }
    }
}
