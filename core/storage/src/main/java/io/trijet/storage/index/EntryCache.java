// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Cache of recently read blocks of runs: entries, since consumers read sequentially, and pages of tables.
///
/// Owned by the shard's lane. Never stale, because runs do not change.
final class EntryCache {
    /// Entries per block: about a page.
    private static final Tunable BLOCK_ENTRIES = new Tunable("EntryCache.BLOCK_ENTRIES", 170, 1);

    private static final Tunable SLOTS = new Tunable("EntryCache.SLOTS", 128, 1);

    private final @Nullable Block[] blocks;
    private final LongSupplier maxBytes;
    private final int blockEntries;
    private long bytes;
    private int evicted;

    /// A cached block of entries or, if `number` is negative, a page of the index file's table of queues.
    private record Block(RunFile run, long number, MemorySegment content) {}

    EntryCache(LongSupplier maxBytes, Tuning tuning) {
        blockEntries = tuning.get(BLOCK_ENTRIES);
        this.maxBytes = maxBytes;
        blocks = new Block[tuning.get(SLOTS)];
    }

    int blockEntries() {
        return blockEntries;
    }

    /// Returns the block that starts at entry `number * blockEntries` of the index file, reading it on a cache
    /// miss.
    MemorySegment block(RunFile run, long number) throws IOException {
        var known = find(run, number);
        if (known != null) return known;
        long first = number * blockEntries * EntryLayout.BYTES;
        long size = Math.min((long) blockEntries * EntryLayout.BYTES, run.dataBytes() - first);
        var entries = MemorySegment.ofArray(new byte[(int) Math.max(0, size)]);
        run.read(first, entries);
        return add(new Block(run, number, entries));
    }

    MemorySegment page(RunFile run, TablePages pages, int page) throws DamagedRunException {
        var known = find(run, ~page);
        return known != null ? known : add(new Block(run, ~page, pages.read(run, page)));
    }

    private int slot(RunFile run, long number) {
        return Math.floorMod(run.sequence() * 31 + run.sequence() / blocks.length + number, blocks.length);
    }

    private @Nullable MemorySegment find(RunFile run, long number) {
        var known = blocks[slot(run, number)];
        return known != null && known.run.equals(run) && known.number == number ? known.content : null;
    }

    private MemorySegment add(Block block) {
        int slot = slot(block.run, block.number);
        evict(slot);
        trim();
        blocks[slot] = block;
        bytes += block.content.byteSize();
        return block.content;
    }

    /// Evicts blocks until the cache is within its limit, and returns its size in bytes.
    long trim() {
        for (long max = maxBytes.getAsLong(); bytes > max; evicted = (evicted + 1) % blocks.length) evict(evicted);
        return bytes;
    }

    private void evict(int slot) {
        var block = blocks[slot];
        if (block != null) bytes -= block.content.byteSize();
        blocks[slot] = null;
    }

    /// Drops everything, so that closed index files do not stay in memory.
    void clear() {
        Arrays.fill(blocks, null);
        bytes = 0;
    }
}
