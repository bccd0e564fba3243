// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Cache of recently read entries of runs, in blocks, since consumers read sequentially.
///
/// Owned by the shard's lane. Never stale, because runs do not change.
final class EntryCache {
    /// Entries per block: about a page.
    static final int BLOCK = 170;

    private static final int SLOTS = 64;

    private final @Nullable Block[] blocks = new Block[SLOTS];

    private record Block(RunFile run, long number, MemorySegment entries) {}

    /// The entries of the run from `number * BLOCK` on.
    MemorySegment block(RunFile run, long number) throws IOException {
        int slot = (int) Math.floorMod(run.sequence() * 31 + number, (long) SLOTS);
        var known = blocks[slot];
        if (known != null && known.run.equals(run) && known.number == number) return known.entries;
        long first = number * BLOCK * EntryLayout.BYTES;
        long bytes = Math.min((long) BLOCK * EntryLayout.BYTES, run.dataBytes() - first);
        var entries = MemorySegment.ofArray(new byte[(int) Math.max(0, bytes)]);
        run.read(first, entries);
        blocks[slot] = new Block(run, number, entries);
        return entries;
    }

    /// Drops everything, so that closed runs do not stay in memory.
    void clear() {
        Arrays.fill(blocks, null);
    }
}
