// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Consecutive buckets of a merged run of the key index, while they are written: their part of the directory, and their
/// entries.
final class KeyRegion {

    /// The number of buckets or entries that are buffered in an array and then encoded together.
    private static final int BATCH = 64;

    static final int MIN_PIECE_BYTES = BATCH * KeyEntries.BYTES;

    private final RunWriter directory;
    private final RunWriter entries;
    private final int end;
    private final int[] firstSlots = new int[BATCH];
    private final long[] words = new long[BATCH * KeyEntries.WORDS];
    private int bucketCount;
    private int wordCount;
    private int slot;

    private KeyRegion(RunWriter directory, RunWriter entries, int first, int end) throws IOException {
        this.directory = directory;
        this.entries = entries;
        this.end = end;
        slot = first;
        nextBucket();
    }

    /// Divides a new index file into regions of `width` hash buckets each. `counts` gives the number of entries in
    /// each region.
    static List<KeyRegion> of(int[] counts, int width, RunWriter out, int pieceBytes) throws IOException {
        var regions = new ArrayList<KeyRegion>();
        long entriesAt = KeyRun.entriesAt(counts.length * width);
        int first = 0;
        for (int count : counts) {
            var directory = out.part(4L * width * regions.size(), pieceBytes);
            var entries = out.part(entriesAt + (long) first * KeyEntries.BYTES, pieceBytes);
            regions.add(new KeyRegion(directory, entries, first, first + count));
            first += count;
        }
        return regions;
    }

    /// Starts the next hash bucket by adding the index of its first entry to the file's bucket directory.
    void nextBucket() throws IOException {
        if (bucketCount == firstSlots.length) putSlots();
        firstSlots[bucketCount++] = slot;
    }

    /// Adds the entry that begins at `at` in `source`.
    void add(long[] source, int at) throws IOException {
        if (slot == end) throw changed();
        if (wordCount == words.length) putWords();
        System.arraycopy(source, at, words, wordCount, KeyEntries.WORDS);
        wordCount += KeyEntries.WORDS;
        slot++;
    }

    void end() throws IOException {
        if (slot != end) throw changed();
        putSlots();
        putWords();
        directory.end();
        entries.end();
    }

    private void putSlots() throws IOException {
        directory.put(firstSlots, 0, bucketCount);
        bucketCount = 0;
    }

    private void putWords() throws IOException {
        entries.put(words, wordCount);
        wordCount = 0;
    }

    private static IOException changed() {
        return new IOException("the key index changed while it was read");
    }
}
