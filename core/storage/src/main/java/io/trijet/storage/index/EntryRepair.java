// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.storage.StartupProgress;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.DamagedEntries.Slot;
import io.trijet.storage.index.QueueRunRepair.Place;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rewrites the damaged entries of a consume queue file in place, from the few records that they refer to.
///
/// The caller alternates `read` and `write`. Either throws if the file cannot be repaired. Owned by the shard's lane.
final class EntryRepair {
    private static final Logger LOG = LoggerFactory.getLogger(EntryRepair.class);

    private final StorageContext context;
    private final QueueRunRepair.Messages log;
    private final RunFile run;
    private final DamagedEntries damaged;
    private final Map<Place, Slot> wanted = new HashMap<>();
    private final Map<Slot, QueueEntry> found = new HashMap<>();
    private final MemorySegment bytes = MemorySegment.ofArray(new byte[EntryLayout.BYTES]);

    /// The progress of the search in the log; null until the file is checked.
    private @Nullable StartupProgress progress;

    /// The position at which the search in the log continues.
    private long position;

    private int writtenCount;

    /// True if the search for the next entry is over.
    private boolean isSearched;

    EntryRepair(StorageContext context, QueueRunRepair.Messages log, RunFile run) {
        this.context = context;
        this.log = log;
        this.run = run;
        damaged = new DamagedEntries(context, run);
    }

    /// Reads a piece of the file or of the log. Safe to abort (`CachedReads`).
    void read() throws IOException {
        if (progress != null) search(damaged.slots().get(writtenCount));
        else if (!damaged.checkMore()) beginSearch();
    }

    private void beginSearch() {
        for (var slot : damaged.slots()) wanted.put(new Place(slot.queue(), slot.queueOffset()), slot);
        progress = new StartupProgress(context.clock(), "repairing an index file", wanted.size(), "entries");
    }

    private void search(Slot slot) throws IOException {
        position = Math.max(position, Math.max(slot.firstRecord(), log.startPosition()));
        if (position <= slot.lastRecord() && !found.containsKey(slot)) {
            position = log.read(position, this::visit);
            return;
        }
        // A write to a part of a cold page would wait for the disk.
        run.read(slot.index() * EntryLayout.BYTES, bytes);
        isSearched = true;
    }

    private void visit(Place place, QueueEntry entry) {
        var match = wanted.get(place);
        if (match != null && match.mayBeAt(entry.record())) found.put(match, entry);
    }

    /// Writes the next entry if `read` has found it. Returns false once the file is repaired, but not fsynced.
    boolean write() throws IOException {
        if (progress == null) return true;
        progress.advance(isSearched ? 1 : 0);
        if (isSearched) write(damaged.slots().get(writtenCount++));
        isSearched = false;
        if (writtenCount < damaged.slots().size()) return true;
        LOG.warn("index file repaired file=queues/{} entries={}", run.name(), writtenCount);
        return false;
    }

    private void write(Slot slot) throws IOException {
        var entry = found.get(slot);
        if (entry == null && slot.firstRecord() >= log.startPosition())
            throw new IOException("the log lacks offset " + slot.queueOffset() + " of queue " + slot.queue());
        // The entry of an expired message is never served. Searches only need it to lie below the log's start.
        if (entry == null) entry = new QueueEntry(slot.firstRecord(), slot.firstRecord(), 0, 0);
        EntryLayout.write(bytes, 0, entry, slot.queueOffset());
        run.file().write(RunFile.HEADER_BYTES + run.tableBytes() + slot.index() * EntryLayout.BYTES, bytes);
    }
}
