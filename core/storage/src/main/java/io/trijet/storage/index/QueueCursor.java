// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.NestedReads;
import io.trijet.environment.Tunable;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.List;

/// Reads the entries of one queue in order, up to a position of the log. Cursors are ordered by the position of their
/// next message, so the smallest of several is the next to read in log order.
public final class QueueCursor implements Comparable<QueueCursor> {
    /// The maximum number of entries read ahead. Read-ahead starts at one and grows, because thousands of cursors
    /// may be created at once.
    private static final Tunable MAX_AHEAD = new Tunable("QueueCursor.MAX_AHEAD", 64, 1);
    /// The read-ahead that the cursors of one merge divide among them, in entries. Each still gets `MIN_AHEAD`.
    private static final Tunable SHARED_AHEAD = new Tunable("QueueCursor.SHARED_AHEAD", 1 << 15, 1);

    private static final Tunable MIN_AHEAD = new Tunable("QueueCursor.MIN_AHEAD", 4, 1);

    private final ConsumeQueues queues;
    private final QueueKey queue;
    private final long to;
    private final int maxAhead;
    private long offset;
    private int ahead = 1;
    private List<QueueEntry> read = List.of();
    private int at;

    /// Creates a cursor from `offset` to the last message whose record is below the position `to`. `cursorCount` is
    /// the number of cursors that are open together.
    public QueueCursor(ConsumeQueues queues, QueueKey queue, long offset, long to, int cursorCount) throws IOException {
        this.queues = queues;
        this.queue = queue;
        this.to = to;
        int share = Math.max(queues.tuning.get(MIN_AHEAD), queues.tuning.get(SHARED_AHEAD) / cursorCount);
        maxAhead = Math.min(queues.tuning.get(MAX_AHEAD), share);
        readAhead(offset);
    }

    private void readAhead(long from) throws IOException {
        // Skip messages that have expired in the meantime.
        long first = Math.max(from, queues.minOffset(queue));
        read = NestedReads.untilCold(found -> queues.addEntries(queue, first, ahead, found));
        offset = first;
        at = 0;
        ahead = Math.min(maxAhead, 4 * ahead);
        boolean isDamaged = read.isEmpty() && offset < queues.maxOffset(queue);
        if (isDamaged) throw new CorruptRecordException(-1, "no entry of queue " + queue + " at offset " + offset);
    }

    public boolean hasNext() {
        return at < read.size() && read.get(at).record() < to;
    }

    public QueueKey queue() {
        return queue;
    }

    /// Returns the queue offset of the next message.
    public long offset() {
        return offset;
    }

    public QueueEntry entry() {
        return read.get(at);
    }

    /// Moves to the next message. After a cold read, the cursor has not moved.
    public void advance() throws IOException {
        if (at + 1 == read.size()) {
            readAhead(offset + 1);
        } else {
            offset++;
            at++;
        }
    }

    @Override
    public int compareTo(QueueCursor other) {
        return Long.compare(entry().position(), other.entry().position());
    }
}
