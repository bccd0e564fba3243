// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.message.TagHash;
import io.trijet.shard.log.StoreTimes;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;

/// Finds the newest messages of a topic that may have a tag, by scanning the tag hashes in the consume queues
/// backwards. Yields the lane between steps. Owned by the shard's lane.
final class TagScan {
    private static final Tunable ENTRIES_AT_ONCE = new Tunable("TagScan.ENTRIES_AT_ONCE", 2_000, 1);

    /// Callback for the result.
    interface Searcher {
        /// Called with at most the requested number of entries, newest first.
        void found(List<QueueEntry> entries);

        void failed(IOException why);
    }

    private final ConsumeQueues queues;
    private final StoreTimes times;
    private final Executor stepExecutor;
    private final AdminRequest.QueryMessage request;
    private final int max;
    private final ArrayDeque<QueueKey> left;
    private final List<QueueEntry> found = new ArrayList<>();
    private final int entriesAtOnce;
    /// The start of the offset range `[begin, end)` that remains to be scanned in the current queue.
    private long begin;
    private long end = -1;
    private int foundHere;

    /// Creates a scan. `stepExecutor` runs each step after the lane's other work.
    TagScan(
            MessageSearch.Indexes indexes,
            Executor stepExecutor,
            AdminRequest.QueryMessage request,
            List<QueueKey> topic,
            int max,
            Tuning tuning) {
        entriesAtOnce = tuning.get(ENTRIES_AT_ONCE);
        queues = indexes.queues();
        times = indexes.times();
        this.stepExecutor = stepExecutor;
        this.request = request;
        this.max = max;
        left = new ArrayDeque<>(topic);
    }

    void start(Searcher searcher) {
        stepExecutor.execute(() -> run(searcher));
    }

    private void run(Searcher searcher) {
        var queue = left.peek();
        if (queue == null) {
            found.sort(Comparator.comparingLong(QueueEntry::position).reversed());
            searcher.found(found.subList(0, Math.min(max, found.size())));
            return;
        }
        try {
            if (end < 0) enter(queue);
            scanBatch(queue);
        } catch (IOException e) {
            searcher.failed(e);
            return;
        }
        if (begin >= end || foundHere >= max) {
            left.poll();
            end = -1;
        }
        stepExecutor.execute(() -> run(searcher));
    }

    /// Starts scanning a queue, limited to the offsets that were stored in the requested time range.
    private void enter(QueueKey queue) throws IOException {
        begin = times.firstFrom(queue, request.beginTimestamp());
        boolean isOpen = request.endTimestamp() == Long.MAX_VALUE;
        end = isOpen ? queues.maxOffset(queue) : times.firstFrom(queue, request.endTimestamp() + 1);
        foundHere = 0;
    }

    private void scanBatch(QueueKey queue) throws IOException {
        int tagHash = (int) TagHash.of(request.key());
        long from = Math.max(begin, end - entriesAtOnce);
        for (var entry : queues.get(queue, from, (int) Math.max(0, end - from)).reversed()) {
            if (entry.tagHash() != tagHash || foundHere == max) continue;
            found.add(entry);
            foundHere++;
        }
        end = from;
    }
}
