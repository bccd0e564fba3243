// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.group.StaleOffsets;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.CachedReads;
import io.trijet.environment.Clock;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Meter;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.storage.Log;
import io.trijet.storage.Log.LogView;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Responds to pulls with stored bytes, verified against their records' checksums, or with the offset at which to
/// continue. Owned by the shard's lane.
final class PullAnswers {
    /// The maximum number of entries in one read of the index.
    private static final Tunable LOOK_CEILING = new Tunable("PullAnswers.LOOK_CEILING", 2048, 1);
    /// The cost of examining an index entry, as an equivalent number of bytes read.
    private static final int ENTRY_WORK_BYTES = 64;
    /// The time after which a pull picks no more messages from within batches, and woken pulls yield. The bytes
    /// returned do not bound that work, because each stretch verifies its whole record.
    static final long STEP_NANOS = 5_000_000;

    /// The outcome of trying to read messages for a pull.
    sealed interface Found {
        record Answered() implements Found {}

        /// No examined message matches the subscription; `PendingPull.scanFrom` has advanced.
        record NoneMatched() implements Found {}

        /// The next message or its index entry is not in the page cache. `PendingPull.scanFrom` may have
        /// advanced.
        record Cold(ColdBatch batch) implements Found {}

        /// The message is stored only in the archive (object storage), and must be downloaded first.
        record Archived(ArchivedRecordException why) implements Found {}

        /// The message is stored on this node, but its bytes or its index entry are corrupt.
        record Unreadable() implements Found {}
    }

    private final Log log;
    private final PullableQueues queues;
    private final FilteredMessages filtered;
    private final ReplicaAdvice advice;
    private final StaleOffsets stale;
    private final FilterProgress progress;
    private final PullSizes sizes;
    private final int maxScanned;
    private final TrafficCounters traffic;
    private final Clock clock;
    private final Meter meter;
    private final Tuning tuning;
    private final int lookCeiling;
    private long workBytes;

    PullAnswers(
            ShardContext context,
            Log log,
            TrafficCounters traffic,
            ReplicaAdvice advice,
            PullableQueues queues,
            StaleOffsets stale,
            FilterProgress progress) {
        this.progress = progress;
        lookCeiling = context.tuned(LOOK_CEILING);
        this.stale = stale;
        this.queues = queues;
        this.log = log;
        this.traffic = traffic;
        this.advice = advice;
        tuning = context.tuning();
        filtered = new FilteredMessages(log, queues, tuning);
        sizes = new PullSizes(context);
        maxScanned = context.config().limits().count(Limit.MAX_PULL_SCANNED);
        clock = context.clock();
        meter = context.meter();
    }

    void leadership(Leadership leadership) {
        advice.leadership(leadership);
    }

    /// Responds with the matching messages, if there are any and the first is readable.
    Found tryMessages(PendingPull pulling) {
        try {
            return scanAndAnswer(
                    pulling, new PullScan(pulling.scanFrom, pulling.rules.wanted(), sizes.reserve(pulling)));
        } finally {
            sizes.release();
        }
    }

    private Found scanAndAnswer(PendingPull pulling, PullScan scan) {
        long begunNanos = clock.nanos();
        var cold = scan(pulling, scan);
        if (scan.chosen().isEmpty()) {
            if (cold.isEmpty() && scan.nextOffset() == pulling.scanFrom) return new Found.Unreadable();
            pulling.scanFrom = scan.nextOffset();
            return cold.isPresent() ? new Found.Cold(cold.get()) : new Found.NoneMatched();
        }
        var views = new ArrayList<LogView>();
        try {
            return readAndAnswer(pulling, scan, views, begunNanos);
        } catch (RuntimeException | Error e) {
            // A view that stays open would block a truncation for ever.
            views.forEach(LogView::close);
            throw e;
        }
    }

    /// Responds with the chosen messages up to the first that is cold, archived or corrupt. A pull thus makes
    /// progress as soon as one record is cached.
    private Found readAndAnswer(PendingPull pulling, PullScan scan, List<LogView> views, long begunNanos) {
        var stretches = scan.stretches();
        try {
            var cold = ColdBatch.<CorruptRecordException>ofMessages(
                    () -> CachedReads.attemptSome(views, _ -> read(scan, stretches, views, begunNanos)),
                    scan::chosen,
                    log,
                    tuning);
            if (cold.isPresent()) return new Found.Cold(cold.get());
        } catch (ArchivedRecordException e) {
            if (views.isEmpty()) return new Found.Archived(e);
        } catch (CorruptRecordException _) {
            // The log has already reported the position.
            meter.add(BrokerMetric.DAMAGED_READS, 1);
            if (views.isEmpty()) return new Found.Unreadable();
        }
        if (views.size() < stretches.size())
            scan.truncate(stretches.stream()
                    .limit(views.size())
                    .mapToInt(PullScan.Stretch::messages)
                    .sum());
        answer(pulling, scan, views, begunNanos);
        return new Found.Answered();
    }

    private void read(PullScan scan, List<PullScan.Stretch> stretches, List<LogView> views, long begunNanos)
            throws CorruptRecordException {
        for (var each : stretches) {
            if (!views.isEmpty() && scan.picksFromBatches() && clock.nanos() - begunNanos > STEP_NANOS) break;
            views.add(log.read(each.record(), each.position(), each.length()));
        }
    }

    /// Returns the cumulative cost, in bytes, of the messages and index entries that pulls have read.
    long workBytes() {
        return workBytes;
    }

    private void answer(PendingPull pulling, PullScan scan, List<LogView> views, long begunNanos) {
        var last = scan.chosen().getLast();
        long suggested = advice.forReaderAt(last.position(), log.end(), pulling);
        long bytes = 0;
        for (var view : views) bytes += view.bytes().byteSize();
        workBytes += bytes;
        progress.delivered(pulling, scan.firstMatch());
        traffic.out(pulling.pull.group(), pulling.queue, scan.chosen().size(), bytes, begunNanos);
        meter.add(BrokerMetric.MESSAGES_OUT, scan.chosen().size());
        meter.add(BrokerMetric.MESSAGE_BYTES_OUT, bytes);
        pulling.exchange.answer(response(pulling, ResponseCode.SUCCESS, null, scan.nextOffset(), suggested), views);
    }

    /// Responds without messages. The next offset in the response skips any messages that did not match.
    void respondEmpty(PendingPull pulling) {
        long suggested =
                pulling.needsRedirect ? advice.elsewhere(pulling) : advice.forReaderAt(log.end(), log.end(), pulling);
        boolean skipped = pulling.scanFrom > pulling.pull.queueOffset();
        traffic.missed();
        pulling.exchange.answer(
                skipped
                        ? response(
                                pulling,
                                ResponseCode.PULL_RETRY_IMMEDIATELY,
                                "no message matches so far",
                                pulling.scanFrom,
                                suggested)
                        : response(
                                pulling,
                                ResponseCode.PULL_NOT_FOUND,
                                "no message yet",
                                pulling.pull.queueOffset(),
                                suggested));
    }

    /// Responds that the queue has messages which are not read yet, so that the consumer pulls again at once.
    void respondUnread(PendingPull pulling) {
        long suggested = advice.forReaderAt(log.end(), log.end(), pulling);
        pulling.exchange.answer(response(
                pulling,
                ResponseCode.PULL_RETRY_IMMEDIATELY,
                "the next messages are not read from disk yet",
                pulling.scanFrom,
                suggested));
    }

    /// Rejects a pull that has no room to wait.
    void rejectAsTooMany(PendingPull pulling, Response rejection) {
        meter.add(BrokerMetric.PULLS_TOO_MANY, 1);
        pulling.exchange.answer(rejection);
    }

    /// Responds that the requested offset is invalid, and that the consumer must continue at `offset`.
    void moved(PendingPull pulling, long offset) {
        pulling.exchange.answer(response(
                pulling,
                ResponseCode.PULL_OFFSET_MOVED,
                "offset " + pulling.pull.queueOffset() + " was moved to " + offset,
                offset,
                ReplicaAdvice.LEADER));
    }

    /// Selects the messages for a response. If a cold read ends the scan, returns what it needs to continue.
    private Optional<ColdBatch> scan(PendingPull pulling, PullScan scan) {
        long visible = queues.range(pulling.queue).visible();
        var filter = pulling.rules.filter();
        return filter.isPresent()
                ? filtered.scanStep(pulling.queue, filter.get(), visible, scan)
                : ColdBatch.ofIndex(() -> scanTags(pulling, visible, scan), tuning);
    }

    /// Reads as many index entries as the response can hold, and doubles that number while too few match and the
    /// memory budget has room.
    private void scanTags(PendingPull pulling, long visible, PullScan scan) throws ColdReadException {
        int left = maxScanned;
        int batchSize = scan.maxMessages();
        while (!scan.isFull() && left > 0) {
            var entries = queues.entries(pulling.queue, scan.nextOffset(), visible, Math.min(batchSize, left));
            if (entries.isEmpty()) break;
            scan.examine(entries);
            left -= entries.size();
            workBytes += (long) ENTRY_WORK_BYTES * entries.size();
            int larger = Math.min(2 * batchSize, lookCeiling);
            boolean hasMore = !scan.isFull() && scan.nextOffset() < visible;
            if (hasMore && (larger <= batchSize || sizes.reserveEntries(larger - batchSize))) batchSize = larger;
        }
    }

    private Response response(
            PendingPull pulling, int code, @Nullable String remark, long nextOffset, long suggestedId) {
        if (pulling.isTrusted) stale.recordReturned(pulling.reader(), nextOffset);
        if (pulling.sinceReset != null) pulling.sinceReset.recordReturned(nextOffset);
        var fields = Fields.builder()
                .add("suggestWhichBrokerId", suggestedId)
                .add("nextBeginOffset", nextOffset)
                .add("minOffset", queues.range(pulling.queue).min())
                .add("maxOffset", queues.maxOffset(pulling.queue))
                .build();
        return new Response(code, remark, fields, Response.NO_BODY);
    }
}
