// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.filter.SqlFilter;
import io.trijet.broker.group.UnowedLog;
import io.trijet.environment.Job;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.body.Subscription;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.DropRecorder;
import io.trijet.shard.state.FilteredRange;
import io.trijet.shard.state.StateChange;
import io.trijet.storage.Log;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Logs how far the filter of a lite pull consumer has passed beyond its committed offset. Owned by the shard's lane.
///
/// That client commits only the offsets of messages that it has received, so the others would be its lag until they
/// expire. The logged `FilteredRange` changes only what is counted. The offset stays, so a consumer that seeks or
/// restarts with another filter skips nothing.
///
/// Pulls show the end of the range. The leader itself scans what they do not cover, such as the messages that were
/// passed under an earlier leader.
final class FilterProgress {
    private static final int SECONDS_BETWEEN_ROUNDS = 5;
    /// How long a queue stays known after its last pull. It exceeds a long poll.
    private static final long KEPT_NANOS = Duration.ofSeconds(60).toNanos();

    private static final Tunable STEP_ENTRIES = new Tunable("FilterProgress.STEP_ENTRIES", 2048, 1);
    /// The estimated heap size of a `Reader` and its key, excluding names and filter.
    private static final int READER_BYTES = 240;

    private record Key(String group, QueueKey queue) {}

    /// The consumer of one queue. Its pulls have shown that no message in `[from, end)` matches.
    private static final class Reader {
        final PullAdmission.Admitted wanted;
        final long bytes;
        final long from;
        long end;
        long pulledNanos;

        Reader(PullAdmission.Admitted wanted, long bytes, long offset) {
            this.wanted = wanted;
            this.bytes = bytes;
            from = offset;
            end = offset;
        }
    }

    private final ShardContext context;
    private final PullableQueues queues;
    private final FilteredMessages filtered;
    private final UnowedLog log;
    private final DropRecorder drops;
    private final MemoryAccount memory;
    private final Map<Key, Reader> readers = new LinkedHashMap<>();
    /// The queues that this round has yet to visit.
    private final ArrayDeque<Key> due = new ArrayDeque<>();

    private final Job visiting;
    private int idleSeconds;

    FilterProgress(ShardContext context, Log messages, PullableQueues queues, UnowedLog log, DropRecorder drops) {
        this.context = context;
        this.queues = queues;
        this.log = log;
        this.drops = drops;
        filtered = new FilteredMessages(messages, queues, context.tuning());
        memory = context.account(MemoryHolder.CONSUMER_NOTES);
        visiting = Job.in(context.lane(), "logging the progress of filters", ReadPriority.CLIENT, this::step);
        context.lane().whenClosed(this::forget);
    }

    /// Notes that nothing matches from the pull's offset up to `scanFrom`.
    void scanned(PendingPull pulling) {
        var wanted = pulling.rules.admitted();
        boolean isTracked = PullSysFlag.has(pulling.pull.sysFlag(), PullSysFlag.LITE_PULL)
                && (wanted.filter().isPresent()
                        || !wanted.subscription().tagHashes().isEmpty());
        if (!isTracked && readers.isEmpty()) return;
        var key = new Key(pulling.pull.group(), pulling.queue);
        long offset = pulling.pull.queueOffset();
        var reader = readers.get(key);
        if (reader == null || !isTracked || !continues(reader, wanted.subscription(), offset)) {
            remove(key);
            reader = isTracked && queues.isLeading() ? add(key, wanted, offset) : null;
        }
        if (reader == null) return;
        reader.end = Math.max(reader.end, pulling.scanFrom);
        reader.pulledNanos = context.clock().nanos();
    }

    private static boolean continues(Reader reader, Subscription wanted, long offset) {
        var known = reader.wanted.subscription();
        return offset >= reader.from
                && offset <= reader.end
                && known.expression().equals(wanted.expression())
                && known.expressionType().equals(wanted.expressionType());
    }

    private @Nullable Reader add(Key key, PullAdmission.Admitted wanted, long offset) {
        long bytes = (long) READER_BYTES
                + wanted.subscription().roughBytes()
                + wanted.filter().map(SqlFilter::roughBytes).orElse(0);
        // Registrations need this share too, so half of what is free stays free.
        if (!memory.hasRoom(bytes + memory.heldBytes())) return null;
        memory.reserve(bytes);
        var reader = new Reader(wanted, bytes, offset);
        readers.put(key, reader);
        return reader;
    }

    private void remove(Key key) {
        var reader = readers.remove(key);
        if (reader != null) memory.release(reader.bytes);
    }

    /// Ends the logged range before a message in it that a consumer with another filter receives.
    void delivered(PendingPull pulling, long queueOffset) {
        var group = pulling.pull.group();
        var range = log.machine().state().filteredRange(group, pulling.queue);
        if (range != null && queueOffset >= range.offset() && queueOffset < range.end())
            log.append(
                    new StateChange.FilterPassed(group, pulling.queue, new FilteredRange(range.offset(), queueOffset)));
    }

    void forget() {
        readers.clear();
        due.clear();
        memory.set(0);
    }

    void everySecond() {
        if (visiting.isActive() || readers.isEmpty() || ++idleSeconds < SECONDS_BETWEEN_ROUNDS) return;
        idleSeconds = 0;
        due.addAll(readers.keySet());
        visiting.run();
    }

    /// Visits one queue. A visit that has to go on puts its queue last.
    private Job.Next step() {
        var key = due.poll();
        var reader = key == null ? null : readers.get(key);
        if (key != null && reader != null) {
            if (context.clock().nanos() - reader.pulledNanos > KEPT_NANOS) remove(key);
            else if (log.mayAppend()) visit(key, reader);
        }
        return due.isEmpty() ? Job.Next.DONE : Job.Next.MORE;
    }

    private void visit(Key key, Reader reader) {
        var state = log.machine().state();
        var committed = log.machine().offset(key.group, key.queue);
        if (committed.isEmpty()) return;
        long owedFrom = state.owedFrom(key.group, key.queue, committed.getAsLong());
        var range = queues.range(key.queue);
        long pulledEnd = Math.min(reader.end, range.visible());
        if (owedFrom >= pulledEnd) return;
        if (state.filteredRange(key.group, key.queue) == null && !log.hasRoom(key.group, key.queue.topic())) return;
        long from = Math.max(owedFrom, range.min());
        long end = from >= reader.from ? pulledEnd : scan(key, reader, from, pulledEnd);
        if (end <= owedFrom) return;
        // Messages that have expired unexamined may have matched.
        if (owedFrom < Math.min(reader.from, range.min())) drops.sweep(key.group, List.of(key.queue));
        log.append(new StateChange.FilterPassed(key.group, key.queue, new FilteredRange(committed.getAsLong(), end)));
    }

    /// Scans one step of the messages that the consumer's pulls do not cover, and returns the offset below which none
    /// matches. Cold messages are loaded for the next round.
    private long scan(Key key, Reader reader, long from, long pulledEnd) {
        long limit = Math.min(reader.from, pulledEnd);
        var scan = new PullScan(from, reader.wanted.subscription(), new PullScan.Room(1, 1));
        var filter = reader.wanted.filter();
        var cold = filter.isPresent()
                ? filtered.scanStep(key.queue, filter.get(), limit, scan)
                : ColdBatch.ofIndex(
                        () -> scan.examine(queues.entries(key.queue, from, limit, context.tuned(STEP_ENTRIES))),
                        context.tuning());
        cold.ifPresent(batch -> batch.load(context.lane(), () -> {}));
        long end = scan.firstMatch();
        if (end >= limit) return pulledEnd;
        if (scan.chosen().isEmpty() && end > from) due.add(key);
        return end;
    }
}
