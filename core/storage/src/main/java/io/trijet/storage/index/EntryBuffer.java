// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tuning;
import java.io.IOException;
import java.util.zip.CRC32C;

/// A queue's newest entries in memory: three words each, so that adding one takes three stores.
final class EntryBuffer {
    static final int WORDS = 3;

    /// The shared empty buffer of all queues without entries in memory. It must not be modified.
    static final EntryBuffer NONE = new EntryBuffer(new RowBlocks(WORDS, Tuning.STANDARD));

    private final LongRows rows;

    /// Creates a buffer that allocates from `blocks`, the pool shared by all queues.
    EntryBuffer(RowBlocks blocks) {
        this.rows = new LongRows(blocks);
    }

    int count() {
        return rows.count();
    }

    void add(QueueEntry entry) {
        assert this != NONE : entry + " added to the shared empty buffer";
        rows.add(entry.record(), entry.position(), EntryLayout.sizeAndTag(entry));
    }

    /// Adds the entries of `source` from the index `first` on.
    void addAll(EntryBuffer source, int first) {
        assert this != NONE : source.count() + " entries added to the shared empty buffer";
        rows.addAll(source.rows, first);
    }

    QueueEntry get(int index) {
        long sizeAndTag = rows.get(index, 2);
        return new QueueEntry(rows.get(index, 0), rows.get(index, 1), (int) (sizeAndTag >> 32), (int) sizeAndTag);
    }

    long record(int index) {
        return rows.get(index, 0);
    }

    /// Drops the first entries.
    void dropFirst(int dropped) {
        rows.dropFirst(dropped);
    }

    /// Drops all but the first `remaining` entries.
    void truncateTo(int remaining) {
        rows.truncateTo(remaining);
    }

    /// Writes the entries with the indexes `[first, end)` to `out`, whose buffer must be large enough for them.
    /// `firstOffset` is the queue offset of the entry at index 0.
    void writeTo(RunWriter out, int first, int end, long firstOffset, CRC32C checksum) throws IOException {
        var entries = out.next((end - first) * EntryLayout.BYTES).asByteBuffer();
        for (int i = first; i < end; i++) EntryLayout.write(entries, i - first, get(i), firstOffset + i);
        checksum.update(entries);
    }
}
