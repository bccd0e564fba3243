// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/// Consecutive buckets of a merged run of the key index, while they are written: their part of the directory, and their
/// entries.
final class KeyRegion {
    private static final int PIECE_BYTES = 1 << 14;

    private final RunWriter directory;
    private final RunWriter entries;
    private final int end;
    private int slot;

    private KeyRegion(RunWriter directory, RunWriter entries, int first, int end) throws IOException {
        this.directory = directory;
        this.entries = entries;
        this.end = end;
        slot = first;
        nextBucket();
    }

    /// Regions of `width` buckets each that get `counts` entries.
    static List<KeyRegion> of(int[] counts, int width, RunWriter out) throws IOException {
        var regions = new ArrayList<KeyRegion>();
        long entriesAt = KeyRun.entriesAt(counts.length * width);
        int first = 0;
        for (int count : counts) {
            var directory = out.part(4L * width * regions.size(), PIECE_BYTES);
            var entries = out.part(entriesAt + (long) first * KeyEntries.BYTES, PIECE_BYTES);
            regions.add(new KeyRegion(directory, entries, first, first + count));
            first += count;
        }
        return regions;
    }

    /// The directory has the first slot of each bucket.
    void nextBucket() throws IOException {
        directory.next(4).set(RunFile.INT, 0, slot);
    }

    void add(MemorySegment entry) throws IOException {
        if (slot == end) throw changed();
        entries.next(KeyEntries.BYTES).copyFrom(entry);
        slot++;
    }

    void end() throws IOException {
        if (slot != end) throw changed();
        directory.end();
        entries.end();
    }

    private static IOException changed() {
        return new IOException("the key index changed while it was read");
    }
}
