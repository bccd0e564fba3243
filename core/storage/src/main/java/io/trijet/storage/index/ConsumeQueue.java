// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The index of one queue's messages, without gaps from `minOffset` to `maxOffset`: older entries in index runs on
/// disk, the newest in memory (RocketMQ: `ConsumeQueue`).
///
/// Owned by `ConsumeQueues`. Invariant: the extents and then the pending entries follow each other without a
/// gap. The extents are not held in memory: `QueueRuns` finds them in the runs that the queue `spans`.
final class ConsumeQueue {
    private final QueueKey key;
    private final int number;
    private EntryBuffer pending = EntryBuffer.NONE;

    /// The offset of the queue's first message that is still in the commit log. Older messages may exist in
    /// `kept/`; this class ignores them unless a member says otherwise.
    private long minOffset;
    /// The offset of the queue's first message in `kept/`, the directory for messages that outlive the commit log;
    /// `OlderMessages.NOTHING` if there is none.
    private long olderFrom = OlderMessages.NOTHING;

    private long pendingFirst;
    private boolean isNoted;

    /// The log range covered by this queue's entries in index files. Both bounds are 0 if no entry is on disk.
    private long storedFrom;

    private long storedTo;
    /// The offset of the first entry that is stored in an index file.
    private long storedFirst;

    ConsumeQueue(QueueKey key, int number, long nextOffset) {
        this.key = key;
        this.number = number;
        this.minOffset = nextOffset;
        this.pendingFirst = nextOffset;
    }

    QueueKey key() {
        return key;
    }

    /// Returns the queue's sequence number, assigned in the order in which this process registered the queues.
    int number() {
        return number;
    }

    /// Returns the first readable offset, including messages retained beyond the commit log.
    long minOffset() {
        return Math.min(minOffset, olderFrom);
    }

    /// Returns the first offset whose record is in the log.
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

    /// Returns the queue's dirty flag: true if its offset range has changed and `QueueRanges` has yet to read the
    /// new range.
    boolean isNoted() {
        return isNoted;
    }

    void setNoted(boolean noted) {
        isNoted = noted;
    }

    void append(long queueOffset, QueueEntry entry, RowBlocks blocks) {
        if (queueOffset != maxOffset()) beginAt(queueOffset);
        if (pending.count() == 0) pending = new EntryBuffer(blocks);
        pending.add(entry);
    }

    /// Adds the entries that follow the first of `batch`, which was just appended.
    void appendRest(EntryBuffer batch) {
        pending.addAll(batch, 1);
    }

    /// Makes an empty queue start at `queueOffset`, and throws if the queue is not empty.
    ///
    /// A new replica takes each queue's end offset from a checkpoint. Its log may also contain messages from before
    /// that checkpoint, so the first message that it indexes can have a lower offset.
    private void beginAt(long queueOffset) {
        boolean empty = minOffset == maxOffset();
        if (!empty)
            throw new IllegalStateException(
                    "queue " + key + " has offsets " + minOffset + " to " + maxOffset() + ", was given " + queueOffset);
        restartAt(queueOffset);
    }

    /// Discards all entries and continues at `nextOffset`.
    void restartAt(long nextOffset) {
        storedBetween(0, 0);
        trimPendingTo(0);
        minOffset = nextOffset;
        pendingFirst = nextOffset;
    }

    private void storedBetween(long from, long to) {
        storedFrom = from < to ? from : 0;
        storedTo = from < to ? to : 0;
    }

    private boolean hasStored() {
        return storedTo > 0;
    }

    /// Returns true if the index file `run` overlaps the part of the log for which this queue has entries on disk.
    /// Other files must not be read for this queue: they may hold entries of a deleted queue with the same key.
    boolean spans(RunFile run) {
        return run.to() > storedFrom && run.from() < storedTo;
    }

    /// Returns true if finding the queue's offset at this log position needs an index file.
    boolean isStoredAround(long position) {
        return storedFrom < position && position < storedTo;
    }

    private void trimPendingTo(int remaining) {
        if (remaining < pending.count()) pending.truncateTo(remaining);
        if (remaining == 0) pending = EntryBuffer.NONE;
    }

    /// Returns the entry with this offset; null outside `[firstInLog, maxOffset)`.
    @Nullable
    QueueEntry get(long queueOffset, QueueRuns runs) throws IOException {
        if (queueOffset < minOffset || queueOffset >= maxOffset()) return null;
        if (queueOffset >= pendingFirst) return pending.get((int) (queueOffset - pendingFirst));
        return runs.extentWith(this, queueOffset, storedFrom, storedTo).get(queueOffset);
    }

    /// Records that the next `count` entries are stored in `run`, which was just opened or written, and removes
    /// them from memory.
    void stored(RunFile run, int count) {
        if (count == 0) return;
        if (!hasStored()) storedFirst = pendingFirst;
        storedBetween(hasStored() ? storedFrom : run.from(), run.to());
        pendingFirst += count;
        if (count < pending.count()) pending.dropFirst(count);
        else trimPendingTo(0);
    }

    /// Writes the in-memory entries with the indexes `[first, end)` to `out`, and adds them to `checksum`. They
    /// must fit into the writer's buffer.
    void writePendingTo(RunWriter out, int first, int end, CRC32C checksum) throws IOException {
        pending.writeTo(out, first, end, pendingFirst, checksum);
    }

    /// Returns the end offset that this queue had at the log position where the index file `run` begins. Does not
    /// read `run` itself, which may be damaged.
    long offsetBefore(RunFile run, QueueRuns runs) throws DamagedRunException {
        if (run.from() >= storedTo) return pendingFirst;
        return run.from() <= storedFrom
                ? storedFirst
                : runs.extent(this, runs.at(run.from() - 1)).end();
    }

    /// Returns true if the queue has no message in a record at or above `position`.
    boolean isEmptyFrom(long position, QueueRuns runs) throws IOException {
        if (pending.count() > 0) return pending.record(pending.count() - 1) < position;
        return firstAtOrAbove(position, runs) == pendingFirst;
    }

    /// Raises the queue's minimum offset to hide the messages below the log position `position`. Their index
    /// entries are not deleted, because a log truncation may undo the change.
    void hideBelow(long position, QueueRuns runs) throws IOException {
        minOffset = Math.max(minOffset, firstAtOrAbove(position, runs));
    }

    /// Makes the messages hidden by `hideBelow` visible again.
    void showAll() {
        minOffset = hasStored() ? storedFirst : pendingFirst;
    }

    /// Forgets messages whose record lies below `position`.
    void deleteBelow(long position, QueueRuns runs) throws IOException {
        hideBelow(position, runs);
        if (!hasStored() || position >= storedTo) {
            storedBetween(0, 0);
            return;
        }
        var oldest = runs.at(position);
        if (oldest.from() <= storedFrom) return;
        storedFirst = runs.boundary(this, position).firstInRun();
        storedBetween(oldest.from(), storedTo);
    }

    private long firstAtOrAbove(long position, QueueRuns runs) throws IOException {
        if (!hasStored() || position >= storedTo) return pendingFirst + pendingBelow(position);
        return position <= storedFrom
                ? storedFirst
                : runs.boundary(this, position).offset();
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

    /// Removes the in-memory entries of the messages at or above the log position `position`.
    void truncatePending(long position) {
        trimPendingTo(pendingBelow(position));
        minOffset = Math.min(minOffset, maxOffset());
    }

    /// Drops this queue's entries in the newest index file, which is being deleted. Entries for records below
    /// `position` are loaded back into memory.
    void dropExtent(RunFile run, long position, QueueRuns runs, RowBlocks blocks) throws IOException {
        trimPendingTo(0);
        if (!spans(run)) return;
        var extent = runs.extent(this, run);
        long end = extent.firstAtOrAbove(position);
        storedBetween(storedFrom, run.from());
        pendingFirst = extent.firstOffset();
        for (long offset = extent.firstOffset(); offset < end; offset++) append(offset, extent.get(offset), blocks);
        minOffset = Math.min(minOffset, maxOffset());
    }

    /// Called when the newest index file, which covers this queue, was replaced by a truncated copy. `extent` is
    /// the queue's range of entries in the new file.
    void shortened(QueueExtent extent) {
        storedBetween(storedFrom, Math.min(storedTo, extent.run().to()));
        pendingFirst = extent.end();
        minOffset = Math.min(minOffset, maxOffset());
    }
}
