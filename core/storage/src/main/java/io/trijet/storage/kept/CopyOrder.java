// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueCursor;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Merges the index entries of several queues into log order, some way ahead of the copy, so that the records that
/// come next can be loaded in parallel. Owned by the shard's lane.
final class CopyOrder {
    private static final Tunable AHEAD_MESSAGES = new Tunable("CopyOrder.AHEAD_MESSAGES", 2048, 1);
    /// The number of queues whose first entries are read together.
    private static final Tunable OPENED_QUEUES = new Tunable("CopyOrder.OPENED_QUEUES", 32, 1);
    /// The maximum distance in the log between records that are loaded by one sequential read.
    private static final Tunable SPAN_BYTES = new Tunable("CopyOrder.SPAN_BYTES", 2 << 20, 1);

    private static final Tunable MAX_SPANS = new Tunable("CopyOrder.MAX_SPANS", 8, 1);

    private final ConsumeQueues queues;
    private final long to;
    private final Tuning tuning;
    private final int aheadMessages;
    private final SortedMap<QueueKey, KeptQueues.Offsets> wanted;
    private final TreeSet<QueueKey> unopened;
    private final PriorityQueue<QueueCursor> cursors = new PriorityQueue<>();
    private final ArrayDeque<Message> ahead = new ArrayDeque<>();

    record Message(QueueKey queue, long queueOffset, QueueEntry entry) {}

    /// The parts of the log that are copied next. Each begins at one of `firsts`, and is at most `bytes` long.
    record Spans(List<QueueEntry> firsts, long bytes) {}

    /// Prepares to merge the `wanted` messages below the position `to`. No entry beyond them is needed, so a
    /// corrupt one in the next file does no harm.
    CopyOrder(ConsumeQueues queues, SortedMap<QueueKey, KeptQueues.Offsets> wanted, long to, Tuning tuning) {
        this.queues = queues;
        this.wanted = wanted;
        this.to = to;
        this.tuning = tuning;
        aheadMessages = tuning.get(AHEAD_MESSAGES);
        unopened = new TreeSet<>(wanted.keySet());
    }

    /// Returns true if `peek` may be called. Otherwise `readMore` must be called first.
    boolean isReady() {
        return unopened.isEmpty() && (cursors.isEmpty() || ahead.size() >= aheadMessages);
    }

    /// Reads a few more entries. What was read before a cold read is not read again.
    void readMore() throws IOException, ColdReadException {
        if (!unopened.isEmpty()) {
            CachedReads.attemptEach(
                    unopened.stream().limit(tuning.get(OPENED_QUEUES)).toList(), this::open);
            return;
        }
        var cursor = cursors.remove();
        var message = new Message(cursor.queue(), cursor.offset(), cursor.entry());
        if (cursor.offset() + 1 != offsets(cursor.queue()).end()) {
            try {
                CachedReads.attemptStep(cursor::advance);
            } finally {
                if (cursor.hasNext()) cursors.add(cursor);
            }
        }
        ahead.add(message);
    }

    private void open(QueueKey queue) throws IOException {
        var cursor = new QueueCursor(queues, queue, offsets(queue).first(), to, wanted.size());
        if (cursor.hasNext()) cursors.add(cursor);
        unopened.remove(queue);
    }

    private KeptQueues.Offsets offsets(QueueKey queue) {
        return Objects.requireNonNull(wanted.get(queue));
    }

    /// Returns the next message, or null after the last.
    @Nullable
    Message peek() {
        assert isReady() : "the next message is not known yet";
        return ahead.peek();
    }

    void remove() {
        ahead.remove();
    }

    /// Groups the next records into spans. Close records are loaded together with what lies between them, and
    /// distant ones alone.
    Spans spans() {
        long maxBytes = tuning.get(SPAN_BYTES);
        var firsts = new ArrayList<QueueEntry>();
        long bytes = 0;
        for (var message : ahead) {
            var entry = message.entry;
            if (firsts.isEmpty() || entry.record() - firsts.getLast().record() >= maxBytes) {
                if (firsts.size() == tuning.get(MAX_SPANS)) return new Spans(firsts, bytes);
                firsts.add(entry);
            }
            bytes = Math.max(
                    bytes, entry.position() + entry.size() - firsts.getLast().record());
        }
        // The messages are so dense that the known ones fill fewer spans, so these are extended.
        return new Spans(firsts, cursors.isEmpty() ? bytes : maxBytes * tuning.get(MAX_SPANS) / firsts.size());
    }
}
