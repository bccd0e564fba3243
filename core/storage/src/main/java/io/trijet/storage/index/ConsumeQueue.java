// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The index of one queue's messages, without gaps from `minOffset` to `maxOffset`: older entries in index runs on
/// disk, the newest in memory (RocketMQ: `ConsumeQueue`).
///
/// Owned by `ConsumeQueues`. Invariant: the extents and then the pending entries follow each other without a
/// gap.
final class ConsumeQueue {
    private final QueueKey key;
    private final ArrayList<QueueExtent> extents = new ArrayList<>();
    private final EntryBuffer pending;

    /// Of what the log has. The fields and methods here are about that, unless they say otherwise.
    private long minOffset;
    /// The first offset of what is kept although the log begins after it.
    private long olderFrom = OlderMessages.NOTHING;

    private long pendingFirst;
    private boolean isNoted;
    private long knownTo = -1;

    /// `spare`: see `EntryBuffer`.
    ConsumeQueue(QueueKey key, long nextOffset, ArrayDeque<long[]> spare) {
        this.key = key;
        this.pending = new EntryBuffer(spare);
        this.minOffset = nextOffset;
        this.pendingFirst = nextOffset;
    }

    QueueKey key() {
        return key;
    }

    /// Sequence of the youngest run that lists this queue, of the runs read at the start so far.
    long knownTo() {
        return knownTo;
    }

    void knownTo(long sequence) {
        knownTo = sequence;
    }

    /// The first offset that can be read, from the log or from what is kept besides.
    long minOffset() {
        return Math.min(minOffset, olderFrom);
    }

    /// The first offset whose record the log has.
    long firstInLog() {
        return minOffset;
    }

    long olderFrom() {
        return olderFrom;
    }

    void olderFrom(long queueOffset) {
        olderFrom = queueOffset;
    }

    long maxOffset() {
        return pendingFirst + pending.count();
    }

    int pendingCount() {
        return pending.count();
    }

    QueueRange range() {
        return new QueueRange(minOffset(), maxOffset());
    }

    /// True if `QueueRanges` already knows that the range has changed.
    boolean isNoted() {
        return isNoted;
    }

    void setNoted(boolean noted) {
        isNoted = noted;
    }

    void append(long queueOffset, QueueEntry entry) {
        if (queueOffset != maxOffset()) beginAt(queueOffset);
        pending.add(entry);
    }

    /// Sets the first offset. Only for an empty queue: a replica's log may begin before its checkpoint.
    private void beginAt(long queueOffset) {
        boolean empty = minOffset == maxOffset();
        if (!empty)
            throw new IllegalStateException(
                    "queue " + key + " has offsets " + minOffset + " to " + maxOffset() + ", was given " + queueOffset);
        extents.clear();
        pending.cutTo(0);
        minOffset = queueOffset;
        pendingFirst = queueOffset;
    }

    /// The entry with this offset; null outside `[firstInLog, maxOffset)`.
    @Nullable
    QueueEntry get(long queueOffset) throws IOException {
        if (queueOffset < minOffset || queueOffset >= maxOffset()) return null;
        if (queueOffset >= pendingFirst) return pending.get((int) (queueOffset - pendingFirst));
        return extentOf(queueOffset).get(queueOffset);
    }

    private QueueExtent extentOf(long queueOffset) {
        int low = 0;
        int high = extents.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (extents.get(middle).firstOffset() <= queueOffset) low = middle;
            else high = middle - 1;
        }
        return extents.get(low);
    }

    /// Adds the extent of a run that was opened or just written, instead of the first pending entries.
    void addExtent(QueueExtent extent) {
        boolean isNewStart = extent.firstOffset() != pendingFirst;
        if (isNewStart) extents.clear();
        if (isNewStart || (extents.isEmpty() && minOffset == pendingFirst)) minOffset = extent.firstOffset();
        extents.add(extent);
        pendingFirst = extent.end();
        pending.dropFirst(Math.min(pending.count(), extent.count()));
    }

    /// Takes over from a run's table how far the queue had come.
    void reached(long nextOffset) {
        assert pending.count() == 0 : "queue " + key + " has pending entries";
        if (extents.isEmpty()) minOffset = nextOffset;
        pendingFirst = nextOffset;
    }

    /// Writes the pending entries from `first` to `end`, at most a block of them.
    void writePendingTo(RunWriter out, int first, int end, CRC32C checksum) throws IOException {
        pending.writeTo(out, first, end, pendingFirst, checksum);
    }

    /// Its extents in these runs, which follow each other.
    List<QueueExtent> extentsIn(List<RunFile> runs) {
        return extents.stream().filter(extent -> runs.contains(extent.run())).toList();
    }

    /// The queue's `maxOffset` when the run began.
    long offsetBefore(RunFile run) {
        for (var extent : extents) if (extent.run().from() >= run.from()) return extent.firstOffset();
        return pendingFirst;
    }

    /// A merged run has replaced these extents. `extent` may end before they did, if they were the last.
    void replaceExtents(List<RunFile> runs, QueueExtent extent) {
        int first = 0;
        while (first < extents.size() && !runs.contains(extents.get(first).run())) first++;
        // Entries that retention deleted meanwhile do not come back.
        if (first == extents.size()) return;
        extents.removeIf(one -> runs.contains(one.run()));
        if (first == extents.size()) pendingFirst = extent.end();
        if (extent.count() > 0) extents.add(first, extent);
        minOffset = Math.min(minOffset, maxOffset());
    }

    /// True if it has no message in a record at or above `position`.
    boolean isEmptyFrom(long position) throws IOException {
        if (pending.count() > 0) return pending.record(pending.count() - 1) < position;
        return extents.isEmpty() || extents.getLast().firstAtOrAbove(position) == pendingFirst;
    }

    /// Hides messages whose record lies below `position`. Their entries stay, because the log may be cut
    /// before the record that hid them.
    void hideBelow(long position) throws IOException {
        minOffset = Math.max(minOffset, firstAtOrAbove(position));
    }

    /// Ends hiding.
    void showAll() {
        minOffset = extents.isEmpty() ? pendingFirst : extents.getFirst().firstOffset();
    }

    /// Forgets messages whose record lies below `position`.
    void deleteBelow(long position) throws IOException {
        int gone = 0;
        while (gone < extents.size() && extents.get(gone).run().to() <= position) gone++;
        extents.subList(0, gone).clear();
        minOffset = Math.max(minOffset, firstAtOrAbove(position));
    }

    private long firstAtOrAbove(long position) throws IOException {
        for (var extent : extents) {
            long first = extent.firstAtOrAbove(position);
            if (first < extent.end()) return first;
        }
        return pendingFirst + pendingBelow(position);
    }

    private int pendingBelow(long position) {
        int low = 0;
        int high = pending.count();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pending.record(middle) < position) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    /// Forgets pending messages whose record lies at or above `position`.
    void truncatePending(long position) {
        pending.cutTo(pendingBelow(position));
        minOffset = Math.min(minOffset, maxOffset());
    }

    /// Drops the extent of the youngest run, which is being deleted. Its messages in records below `position`
    /// become pending again.
    void dropExtent(RunFile run, long position) throws IOException {
        pending.cutTo(0);
        if (extents.isEmpty() || !extents.getLast().run().equals(run)) return;
        var extent = extents.removeLast();
        pendingFirst = extent.firstOffset();
        long end = extent.firstAtOrAbove(position);
        for (long offset = extent.firstOffset(); offset < end; offset++) pending.add(extent.get(offset));
        minOffset = Math.min(minOffset, maxOffset());
    }
}
