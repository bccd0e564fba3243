// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// One run of the key index that is being merged, read sequentially. Its bytes are converted a window at a time,
/// because an array is much cheaper to access than a memory segment.
final class KeySource {

    private final KeyRun run;
    private final MemorySegment bytes;
    private final int[] directory;
    private final long[] words;

    // The ranges of directory buckets and of entry slots that are currently buffered.
    private int firstBucket;
    private int endBucket;
    private int loadedFrom;
    private int loadedUntil;

    KeySource(KeyRun run, int windowBytes) {
        this.run = run;
        bytes = MemorySegment.ofArray(new byte[windowBytes]);
        directory = new int[windowBytes / Integer.BYTES];
        words = new long[windowBytes / Long.BYTES];
    }

    int buckets() {
        return run.buckets();
    }

    int count() {
        return run.count();
    }

    /// Returns true if `firstSlot` knows this bucket and the next.
    boolean hasBucket(int bucket) {
        return bucket >= firstBucket && bucket + 1 < endBucket;
    }

    int firstSlot(int bucket) {
        return Math.clamp(directory[bucket - firstBucket], 0, run.count());
    }

    boolean hasEntry(int slot) {
        return slot >= loadedFrom && slot < loadedUntil;
    }

    /// Returns the index in `words` of an entry that is loaded.
    int indexOf(int slot) {
        return (slot - loadedFrom) * KeyEntries.WORDS;
    }

    long[] words() {
        return words;
    }

    void loadBucket(int bucket) throws DamagedRunException {
        if (hasBucket(bucket)) return;
        int count = Math.min(directory.length, run.buckets() + 1 - bucket);
        MemorySegment.copy(read(4L * bucket, 4 * count), RunFile.INT, 0, directory, 0, count);
        firstBucket = bucket;
        endBucket = bucket + count;
    }

    void loadEntry(int slot) throws DamagedRunException {
        if (hasEntry(slot)) return;
        int count = Math.min(words.length / KeyEntries.WORDS, run.count() - slot);
        var read = read(run.entryAt(slot), count * KeyEntries.BYTES);
        MemorySegment.copy(read, RunFile.LONG, 0, words, 0, count * KeyEntries.WORDS);
        loadedFrom = slot;
        loadedUntil = slot + count;
    }

    /// Reads from the index file. Reports an I/O error as damage to this file, so that the other files can still be
    /// merged.
    private MemorySegment read(long offset, int length) throws DamagedRunException {
        try {
            var target = bytes.asSlice(0, length);
            run.file().read(offset, target);
            return target;
        } catch (IOException e) {
            throw new DamagedRunException(run.file(), String.valueOf(e.getMessage()));
        }
    }
}
