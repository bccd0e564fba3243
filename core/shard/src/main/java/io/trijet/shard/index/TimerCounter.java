// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.index;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.name.Names;
import io.trijet.shard.ShardContext;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.statistics.StatisticsPart;
import io.trijet.shard.timer.TimerTally;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.TimerCursor;
import io.trijet.storage.index.TimerIndex;
import io.trijet.storage.index.TimerKey;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps the `TimerTally` consistent with the timer index.
///
/// The tally is not stored. After a start or a truncation the pending messages are read from the log, in steps and in
/// the index's order. Meanwhile, adding or ending a timer changes the tally only if the scan has already passed that
/// timer. Owned by the shard's lane.
public final class TimerCounter {
    private static final Tunable STEP_ENTRIES = new Tunable("TimerCounter.STEP_ENTRIES", 256, 1);
    /// The number of corrupt messages at which counting pauses until they are repaired.
    private static final Tunable MAX_CORRUPT = new Tunable("TimerCounter.MAX_CORRUPT", 1024, 1);
    private static final Tunable PARALLEL_LOADS = new Tunable("TimerCounter.PARALLEL_LOADS", 32, 1);

    /// The maximum number of recalled messages that wait to be read. Beyond it, all timers are counted again.
    private static final Tunable MAX_RECALLED = new Tunable("TimerCounter.MAX_RECALLED", 4096, 1);

    private static final Tunable READ_AHEAD_BYTES = new Tunable("TimerCounter.READ_AHEAD_BYTES", 16 << 10, 0);

    /// The time limit of a step, which ends it early if messages are large.
    private static final long STEP_NANOS = 500_000;
    /// The maximum length of a topic name. Checked because a client can supply any text as a retry's original
    /// topic.
    private static final int MAX_ORIGIN_LENGTH = 255;

    private static final int IPV6_EXTRA_BYTES = 12;
    /// The maximum bytes that the record header, alignment, timer topic name and store host add to a message.
    private static final int OVERHEAD_BYTES =
            RecordLayout.HEADER_BYTES + RecordLayout.ALIGNMENT + Names.TIMER_TOPIC.length() + IPV6_EXTRA_BYTES;

    /// The shard components that the counter reads.
    public record Sources(TimerIndex index, Log log, ConsumeQueues queues, MessageFinder finder) {}

    /// One delayed message's contribution to the totals: its destination and its size. The values are the same
    /// whether they are computed from the pending message, a copy of it, or the delivered message. On delivery the
    /// totals can therefore be reduced without reading the original from the log.
    private record Entry(TimerTally.Destination destination, long bytes) {
        static Entry of(IndexedMessage message) {
            return of(message.queue().topic(), message.sysFlag(), message.size(), message.properties());
        }

        static Entry of(String storedTopic, int sysFlag, int storedBytes, MessageProperties properties) {
            var topic = properties.get(PropertyNames.REAL_TOPIC).orElse("");
            var origin = Names.isRetryTopic(topic)
                    ? properties.get(PropertyNames.RETRY_TOPIC).orElse("")
                    : "";
            int hostBytes = (sysFlag & MessageSysFlag.STORE_HOST_IPV6) == 0 ? 0 : IPV6_EXTRA_BYTES;
            return new Entry(
                    new TimerTally.Destination(topic, origin.length() > MAX_ORIGIN_LENGTH ? "" : origin),
                    (long) storedBytes - storedTopic.length() - hostBytes + OVERHEAD_BYTES);
        }
    }

    private final ShardContext context;
    private final Sources sources;
    private final TimerTally tally;
    private final Job counting;
    /// The scan position of the current count; null once all timers have been visited.
    private @Nullable TimerCursor cursor;
    /// The timers that the scan skipped because their messages are corrupt. They are counted after the repair.
    private final TreeSet<TimerKey> corrupt = new TreeSet<>();

    /// The timers that the scan has passed, and whose messages it has yet to read.
    private final TreeSet<TimerKey> unread = new TreeSet<>();

    /// The recalled timers that are still in the tally, because their messages are cold.
    private final TreeSet<TimerKey> recalled = new TreeSet<>();

    private boolean isRepairCheckDue;

    public TimerCounter(ShardContext context, Sources sources) {
        this.context = context;
        this.sources = sources;
        long heapBytes = StatisticsPart.TIMERS.limitBytes(context.memory());
        tally = new TimerTally(
                context.account(MemoryHolder.TIMER_COUNTS),
                () -> heapBytes / context.config().shards().size());
        counting = Job.in(context.lane(), "counting delayed messages", ReadPriority.BACKGROUND, this::step)
                .readingAhead(() -> context.tuned(READ_AHEAD_BYTES));
        sources.index.whenReset(this::recount);
        recount();
    }

    public TimerTally tally() {
        return tally;
    }

    /// Starts counting the pending timers if a count is needed, or resumes a count that paused at corrupt messages.
    public void everySecond() {
        isRepairCheckDue = !corrupt.isEmpty();
        counting.run();
    }

    void added(TimerKey timer, IndexedMessage message) {
        if (!isCounted(timer)) return;
        var entry = Entry.of(message);
        tally.add(entry.destination, entry.bytes);
    }

    /// Subtracts a delayed message that is no longer pending from the totals. `ending` is the later message that
    /// delivered, replaced or recalled it, and normally supplies its destination and size. For a recall, these are
    /// read from the original message.
    void done(TimerKey timer, IndexedMessage ending) {
        if (corrupt.remove(timer)) {
            if (cursor == null) complete();
        } else if (!unread.remove(timer) && isCounted(timer)) {
            if (ending.properties().contains(PropertyNames.REAL_TOPIC)) subtract(timer, Optional.of(Entry.of(ending)));
            else subtractRecalled(timer);
        }
    }

    private void subtractRecalled(TimerKey timer) {
        var entry = CachedReads.ifCached(() -> entryOf(timer));
        if (entry.isPresent()) {
            subtract(timer, entry.get());
            return;
        }
        recalled.add(timer);
        if (recalled.size() > context.tuned(MAX_RECALLED)) recount();
        counting.wake();
    }

    private void subtract(TimerKey timer, Optional<Entry> entry) {
        // If retention has deleted the message, the scan may never have counted it, so recount instead of subtracting.
        if (entry.isEmpty() || !isInLog(timer) || !remove(timer, entry.get())) recount();
    }

    private boolean remove(TimerKey timer, Entry entry) {
        return isForDeletedTopic(timer, entry) || tally.remove(entry.destination, entry.bytes);
    }

    /// Subtracts a deleted topic's delayed messages from the totals. If the deletion is only being replayed,
    /// recounts everything instead: the topic may have been recreated since, and its new messages must stay
    /// counted.
    void topicDeleted(String topic, long record) {
        if (record < sources.index.position() || !tally.removeAll(topic)) recount();
    }

    private boolean isCounted(TimerKey timer) {
        return cursor == null || cursor.hasPassed(timer);
    }

    private boolean isInLog(TimerKey timer) {
        return timer.position() >= sources.log.startPosition();
    }

    private boolean isForDeletedTopic(TimerKey timer, Entry entry) {
        return sources.queues.deletedAt(entry.destination.topic()) > timer.position();
    }

    private void recount() {
        tally.clear();
        corrupt.clear();
        unread.clear();
        recalled.clear();
        if (sources.index.pendingCount() == 0) complete();
        else cursor = new TimerCursor(sources.index);
    }

    private void complete() {
        cursor = null;
        tally.completeExcept(corrupt.size());
    }

    private Job.Next step() throws IOException, ColdReadException {
        if (isRepairCheckDue) countRepaired();
        return countSome() ? Job.Next.MORE : Job.Next.DONE;
    }

    private void countRepaired() throws ColdReadException {
        for (int i = 0; i < context.tuned(STEP_ENTRIES) && !corrupt.isEmpty() && count(corrupt.first()); i++) {
            corrupt.removeFirst();
            if (cursor == null) complete();
        }
        isRepairCheckDue = false;
    }

    /// Counts the next batch of timers. Returns false if the count is complete, or too many messages are corrupt.
    private boolean countSome() throws IOException, ColdReadException {
        long began = context.clock().nanos();
        for (int i = 0; i < context.tuned(STEP_ENTRIES) && context.clock().nanos() - began <= STEP_NANOS; i++) {
            if (!recalled.isEmpty()) {
                var entry = read(recalled.first());
                subtract(recalled.removeFirst(), entry);
            } else if (cursor == null || corrupt.size() >= context.tuned(MAX_CORRUPT)) {
                return false;
            } else {
                countNext(cursor);
            }
        }
        return true;
    }

    private void countNext(TimerCursor from) throws IOException, ColdReadException {
        if (!unread.isEmpty()) {
            if (!count(unread.first())) corrupt.add(unread.first());
            unread.removeFirst();
        } else if (from.isOver()) {
            complete();
        } else {
            for (int i = 0; i < context.tuned(PARALLEL_LOADS) && !from.isOver(); i++)
                CachedReads.attempt(from::next).ifPresent(unread::add);
        }
    }

    /// Adds one timer to the totals of pending delayed messages. Returns false if its message is corrupt.
    private boolean count(TimerKey timer) throws ColdReadException {
        if (!isInLog(timer)) return true;
        var found = read(timer);
        found.filter(entry -> !isForDeletedTopic(timer, entry))
                .ifPresent(entry -> tally.add(entry.destination, entry.bytes));
        return found.isPresent();
    }

    private static long recordOf(TimerKey timer) {
        return timer.position() - RecordLayout.HEADER_BYTES;
    }

    /// Attempts to read a timer's message. A load also covers the messages that the next reads need.
    private Optional<Entry> read(TimerKey timer) throws ColdReadException {
        return CachedReads.attemptAhead(
                () -> entryOf(timer),
                () -> Stream.concat(recalled.stream(), unread.stream())
                        .limit(context.tuned(PARALLEL_LOADS))
                        .skip(1),
                next -> sources.finder.touch(recordOf(next)));
    }

    private Optional<Entry> entryOf(TimerKey timer) {
        return sources.finder
                .bytesAt(recordOf(timer), timer.position())
                .map(bytes -> MessageCodec.decode(bytes, 0))
                .map(message ->
                        Entry.of(message.topic(), message.sysFlag(), message.storedBytes(), message.properties()));
    }
}
