// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Meter;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// One run of the key index: entries in buckets by hash, within a bucket in insertion order.
///
/// The table holds the number of buckets (a power of two), the number of entries, and the range of their store
/// times. The data is a directory (the first slot of each bucket, and the end of the last) followed by the
/// entries.
final class KeyRun {
    static final int TABLE_BYTES = 4 + 4 + 8 + 8;

    private static final int ENTRIES_PER_BUCKET = 4;
    private static final Tunable PIECE_ENTRIES = new Tunable("KeyRun.PIECE_ENTRIES", 512, 1);

    private final RunFile file;
    private final int buckets;
    private final int count;
    private final long minMillis;
    private final long maxMillis;
    private final int pieceEntries;

    KeyRun(RunFile file, Tuning tuning) throws IOException {
        pieceEntries = tuning.get(PIECE_ENTRIES);
        this.file = file;
        var table = file.table();
        this.buckets = table.get(RunFile.INT, 0);
        this.count = table.get(RunFile.INT, 4);
        this.minMillis = table.get(RunFile.LONG, 8);
        this.maxMillis = table.get(RunFile.LONG, 16);
    }

    /// Computes the size of an index file's data section from its metadata section, `table`. Returns -1 if the
    /// metadata is invalid.
    static long dataBytes(MemorySegment table) {
        if (table.byteSize() != TABLE_BYTES) return -1;
        int buckets = table.get(RunFile.INT, 0);
        int count = table.get(RunFile.INT, 4);
        if (Integer.bitCount(buckets) != 1 || buckets < 0 || count < 0) return -1;
        return entriesAt(buckets) + (long) count * KeyEntries.BYTES;
    }

    static long entriesAt(int buckets) {
        return 4L * (buckets + 1);
    }

    static MemorySegment table(int buckets, int count, long minMillis, long maxMillis) {
        assert Integer.bitCount(buckets) == 1 : "bucket count " + buckets + " is not a power of two";
        var table = MemorySegment.ofArray(new byte[TABLE_BYTES]);
        table.set(RunFile.INT, 0, buckets);
        table.set(RunFile.INT, 4, count);
        table.set(RunFile.LONG, 8, minMillis);
        table.set(RunFile.LONG, 16, maxMillis);
        return table;
    }

    RunFile file() {
        return file;
    }

    int buckets() {
        return buckets;
    }

    int count() {
        return count;
    }

    long minMillis() {
        return minMillis;
    }

    long maxMillis() {
        return maxMillis;
    }

    static int bucketsFor(int count) {
        return Integer.highestOneBit(Math.max(1, count / ENTRIES_PER_BUCKET));
    }

    static int bucket(long hash, int buckets) {
        return (int) (hash & (buckets - 1));
    }

    /// Returns the indexes of a hash bucket's entries as `{first, end}`, where the end is exclusive.
    private int[] slots(int bucket) throws IOException {
        var slots = MemorySegment.ofArray(new byte[8]);
        file.read(4L * bucket, slots);
        int from = Math.clamp(slots.get(RunFile.INT, 0), 0, count);
        return new int[] {from, Math.clamp(slots.get(RunFile.INT, 4), from, count)};
    }

    private MemorySegment entries(int from, int end) throws IOException {
        var entries = MemorySegment.ofArray(new byte[(end - from) * KeyEntries.BYTES]);
        file.read(entryAt(from), entries);
        return entries;
    }

    /// Returns the byte offset of entry number `slot` within the file's data section.
    long entryAt(int slot) {
        return entriesAt(buckets) + (long) slot * KeyEntries.BYTES;
    }

    /// Returns true if the file has entries with store times in the query's range.
    boolean mayMatch(KeyIndex.Query query) {
        return count > 0 && maxMillis >= query.beginMillis() && minMillis <= query.endMillis();
    }

    /// A search of this file for the records below a position. After a cold read it continues where it stopped.
    final class Lookup {
        private final KeyIndex.Query query;
        private final long below;
        private final List<KeyIndex.Hit> hits = new ArrayList<>();
        /// The bucket's entries that remain to be read, as returned by `slots`.
        private int @Nullable [] unread;

        Lookup(KeyIndex.Query query, long below) {
            this.query = query;
            this.below = below;
        }

        /// Returns up to `maxCount` hits, newest first.
        List<KeyIndex.Hit> find(int maxCount, Meter meter) {
            try {
                if (unread == null) unread = slots(bucket(query.hash(), buckets));
                for (; unread[1] > unread[0] && hits.size() < maxCount; unread[1] -= pieceEntries)
                    collect(entries(Math.max(unread[0], unread[1] - pieceEntries), unread[1]), meter);
            } catch (IOException _) {
                // Unreadable entries count as damaged.
                meter.add(StorageMetric.INDEX_ENTRIES_IGNORED, 1);
                unread = new int[2];
            }
            return hits.subList(0, Math.min(maxCount, hits.size()));
        }

        private void collect(MemorySegment entries, Meter meter) {
            for (long slot = entries.byteSize() / KeyEntries.BYTES - 1; slot >= 0; slot--) {
                if (hits.size() == query.maxCount()) return;
                if (KeyEntries.hash(entries, slot) != query.hash()) continue;
                var hit = KeyEntries.hit(entries, slot);
                if (!KeyEntries.isSound(entries, slot)) meter.add(StorageMetric.INDEX_ENTRIES_IGNORED, 1);
                else if (query.wants(hit) && hit.record() < below) hits.add(hit);
            }
        }
    }

    /// Copies the entries of records below `position` back to memory, in log order.
    void copyBelow(long position, KeyEntries target) throws IOException {
        var entries = entries(0, count);
        var order = new long[count];
        for (int slot = 0; slot < count; slot++)
            order[slot] = KeyEntries.hit(entries, slot).position();
        var slots = IntStream.range(0, count)
                .boxed()
                .sorted(Comparator.comparingLong(slot -> order[slot]))
                .toList();
        for (int slot : slots) {
            var hit = KeyEntries.hit(entries, slot);
            boolean kept = KeyEntries.isSound(entries, slot) && hit.record() < position;
            if (kept) target.add(KeyEntries.hash(entries, slot), hit.record(), hit.position(), hit.storeMillis());
        }
    }
}
