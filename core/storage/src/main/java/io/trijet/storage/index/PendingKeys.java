// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Writes the key index entries that are in memory now as a new run: a counting sort in two passes. More may be added
/// to `from` meanwhile.
final class PendingKeys implements RunFile.Content {
    /// The heap bytes per entry that sorting needs.
    static final int SORT_BYTES = 5;

    private final KeyEntries from;
    private final int step;
    private final int count;
    private final int buckets;
    /// One value per bucket, depending on the phase of the sort: its entry count, then its first slot, then its
    /// next free slot.
    private final int[] slots;
    /// The indexes of the entries, sorted by bucket.
    private final int[] order;
    /// The buffer for the entries that one step writes.
    private final long[] words;

    private long minMillis = Long.MAX_VALUE;
    private long maxMillis = Long.MIN_VALUE;

    private int counted;
    private int listed;
    private int ordered;
    private int written;

    /// Prepares to write the given entries as an index file. `step` limits the number of entries or hash buckets
    /// that one call of `write` processes.
    PendingKeys(KeyEntries from, int step) {
        this.from = from;
        this.step = step;
        count = from.count();
        buckets = KeyRun.bucketsFor(count);
        slots = new int[buckets + 1];
        order = new int[count];
        words = new long[bufferBytes(count, step) / Long.BYTES];
    }

    /// Returns the heap bytes that writing `count` entries needs in addition to `SORT_BYTES` for each.
    static int bufferBytes(int count, int step) {
        return Math.min(count, step) * KeyEntries.BYTES;
    }

    @Override
    public int tableBytes() {
        return KeyRun.TABLE_BYTES;
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        if (counted < count) counted = countTo(Math.min(counted + step, count));
        else if (listed < slots.length) listed = writeDirectory(Math.min(listed + step, slots.length), out);
        else if (ordered < count) ordered = orderTo(Math.min(ordered + step, count));
        else if (written < count) written = writeEntries(Math.min(written + step, count), out);
        return listed < slots.length || written < count;
    }

    private int countTo(int end) {
        for (int i = counted; i < end; i++) {
            slots[KeyRun.bucket(from.hash(i), buckets) + 1]++;
            long storeMillis = from.storeMillis(i);
            minMillis = Math.min(minMillis, storeMillis);
            maxMillis = Math.max(maxMillis, storeMillis);
        }
        return end;
    }

    private int writeDirectory(int end, RunWriter out) throws IOException {
        if (listed == 0) for (int bucket = 0; bucket < buckets; bucket++) slots[bucket + 1] += slots[bucket];
        out.put(slots, listed, end - listed);
        return end;
    }

    private int orderTo(int end) {
        for (int i = ordered; i < end; i++) order[slots[KeyRun.bucket(from.hash(i), buckets)]++] = i;
        return end;
    }

    private int writeEntries(int end, RunWriter out) throws IOException {
        from.writeTo(out, order, written, end, words);
        return end;
    }

    @Override
    public MemorySegment table() {
        return KeyRun.table(buckets, count, minMillis, maxMillis);
    }
}
