// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.message.TagHash;
import io.trijet.shard.log.StoreTimes;
import io.trijet.shard.request.RequestSteps;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the newest messages of a topic that may have a tag, by scanning the tag hashes in the consume queues
/// backwards. Yields the lane between steps. Owned by the shard's lane.
final class TagScan {
    private static final Tunable ENTRIES_AT_ONCE = new Tunable("TagScan.ENTRIES_AT_ONCE", 2_000, 1);

    private static final Tunable READ_AHEAD_BYTES = new Tunable("TagScan.READ_AHEAD_BYTES", 64 << 10, 0);

    /// The heap size of a queue's cursor with its two searches, and of an entry in a list.
    private static final int CURSOR_BYTES = 320;

    private static final int ENTRY_BYTES = 56;
    private static final Comparator<QueueEntry> OLDEST_FIRST = Comparator.comparingLong(QueueEntry::position);

    private final ConsumeQueues queues;
    private final StoreTimes times;
    private final RequestSteps steps;
    private final AdminRequest.QueryMessage request;
    private final int max;
    private final int entriesAtOnce;
    private final List<Cursor> left = new ArrayList<>();
    /// The newest matches so far, of all queues.
    private final PriorityQueue<QueueEntry> found = new PriorityQueue<>(OLDEST_FIRST);

    /// The number of entries in the cursors' batches.
    private long batchedCount;

    TagScan(
            MessageSearch.Indexes indexes,
            RequestSteps steps,
            AdminRequest.QueryMessage request,
            int max,
            Tuning tuning) {
        entriesAtOnce = tuning.get(ENTRIES_AT_ONCE);
        queues = indexes.queues();
        times = indexes.times();
        this.steps = steps;
        this.request = request;
        this.max = max;
    }

    /// Scans the topic's queues. `whenFound` receives at most the requested number of entries, newest first.
    void start(int queueCount, Consumer<List<QueueEntry>> whenFound) {
        for (int queueId = 0; queueId < queueCount; queueId++)
            left.add(new Cursor(new QueueKey(request.topic(), queueId)));
        steps.readEach(left, Cursor::findRange, () -> {
            steps.readAhead(ReadPriority.CLIENT, READ_AHEAD_BYTES);
            scanRound(whenFound);
        });
    }

    /// Returns the heap size of what the scan keeps between two steps.
    long heapBytes() {
        return (long) CURSOR_BYTES * left.size() + ENTRY_BYTES * (batchedCount + found.size());
    }

    /// Scans the next batch of each unfinished queue.
    private void scanRound(Consumer<List<QueueEntry>> whenFound) {
        left.removeIf(Cursor::isOver);
        if (left.isEmpty()) {
            whenFound.accept(found.stream().sorted(OLDEST_FIRST.reversed()).toList());
        } else {
            steps.yieldThen(() -> steps.readEach(left, Cursor::scanBatch, () -> scanRound(whenFound)));
        }
    }

    /// The scan of one queue, in which the offsets `[begin, end)` remain.
    private final class Cursor {
        private final QueueKey queue;
        private final StoreTimes.Search first;

        /// The search for the end of the requested time range; null if that is open.
        private final StoreTimes.@Nullable Search afterLast;

        private long begin;
        private long end;
        private int foundCount;
        /// The entries from `batchStart` on that were read before a cold one.
        private List<QueueEntry> batch = new ArrayList<>();

        private long batchStart;

        Cursor(QueueKey queue) {
            this.queue = queue;
            first = times.firstFrom(queue, request.beginTimestamp());
            afterLast = request.endTimestamp() == Long.MAX_VALUE
                    ? null
                    : times.firstFrom(queue, request.endTimestamp() + 1);
        }

        void findRange() throws IOException {
            begin = first.offset();
            end = afterLast == null ? queues.maxOffset(queue) : afterLast.offset();
        }

        boolean isOver() {
            return begin >= end || foundCount == max;
        }

        void scanBatch() throws IOException {
            int tagHash = (int) TagHash.of(request.key());
            begin = Math.max(begin, queues.minOffset(queue));
            long from = Math.max(begin, end - entriesAtOnce);
            // Retention may have moved the start during a load.
            batchedCount -= batch.size();
            if (from != batchStart) batch.clear();
            batchStart = from;
            try {
                queues.addEntries(queue, from, (int) Math.max(0, end - from), batch);
            } finally {
                batchedCount += batch.size();
            }
            long readEnd = from + batch.size();
            if (readEnd < Math.min(end, queues.maxOffset(queue)))
                throw new CorruptRecordException(-1, "no entry of queue " + queue + " at offset " + readEnd);
            for (var entry : batch.reversed()) {
                if (entry.tagHash() != tagHash || foundCount == max) continue;
                found.add(entry);
                if (found.size() > max) found.remove();
                foundCount++;
            }
            end = from;
            batchedCount -= batch.size();
            // Clearing the list would keep its array, for each of thousands of queues.
            batch = new ArrayList<>();
        }
    }
}
