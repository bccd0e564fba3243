// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.storage.StartupProgress;
import io.trijet.storage.StorageContext;
import io.trijet.storage.index.DamagedEntries.Slot;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rewrites the damaged entries of a consume queue file in place, from the few records that they refer to.
///
/// It runs at startup, before the index is opened. A file that it cannot repair keeps its marker, so
/// `ConsumeQueues.open` drops it with all later files, and the log is indexed again from there. A crash repeats the
/// repair.
public final class QueueRunRepair {
    private static final Logger LOG = LoggerFactory.getLogger(QueueRunRepair.class);

    /// The place of a message in its queue.
    public record Place(QueueKey queue, long queueOffset) {}

    /// The messages of the commit log, whose format this module does not know.
    public interface Messages {
        long startPosition();

        /// Reports the messages of one or more records from `position` on, and returns the position after them.
        /// Throws if there is no intact record.
        long read(long position, BiConsumer<Place, QueueEntry> visitor) throws IOException;
    }

    private final StorageContext context;
    private final Messages log;

    public QueueRunRepair(StorageContext context, Messages log) {
        this.context = context;
        this.log = log;
    }

    /// Repairs the files in which the previous process found damaged entries.
    public void run() throws IOException {
        var disk = context.disk().directory(ConsumeQueues.DIRECTORY);
        var markers = new DamageMarkers(disk);
        for (var name : markers.names()) {
            try {
                var run = RunFile.open(disk, ConsumeQueues.MAGIC, QueueTable::dataBytes, name, true);
                if (run.isEmpty()) continue;
                repairAndClose(run.get());
                markers.remove(name);
            } catch (IOException e) {
                LOG.warn("index file cannot be repaired file=queues/{} why={}", name, e.getMessage());
            }
        }
    }

    private void repairAndClose(RunFile run) throws IOException {
        try {
            var slots = new DamagedEntries(context, run).find();
            var entries = findInLog(slots);
            for (var slot : slots) write(run, slot, entries.get(slot));
            run.file().fsync();
            LOG.warn("index file repaired file=queues/{} entries={}", run.name(), slots.size());
        } finally {
            run.close();
        }
    }

    private Map<Slot, QueueEntry> findInLog(List<Slot> slots) throws IOException {
        var wanted = new HashMap<Place, Slot>();
        for (var slot : slots) wanted.put(new Place(slot.queue(), slot.queueOffset()), slot);
        var found = new HashMap<Slot, QueueEntry>();
        var progress = new StartupProgress(context.clock(), "repairing an index file", slots.size(), "entries");
        long position = log.startPosition();
        for (var slot : slots) {
            position = Math.max(position, slot.firstRecord());
            while (position <= slot.lastRecord() && !found.containsKey(slot)) {
                int before = found.size();
                position = log.read(position, (place, entry) -> {
                    var match = wanted.get(place);
                    if (match != null && match.mayBeAt(entry.record())) found.put(match, entry);
                });
                progress.advance(found.size() - before);
            }
        }
        return found;
    }

    private void write(RunFile run, Slot slot, @Nullable QueueEntry found) throws IOException {
        if (found == null && slot.firstRecord() >= log.startPosition())
            throw new IOException("the log lacks offset " + slot.queueOffset() + " of queue " + slot.queue());
        // The entry of an expired message is never served. Searches only need it to lie below the log's start.
        var entry = found != null ? found : new QueueEntry(slot.firstRecord(), slot.firstRecord(), 0, 0);
        var bytes = MemorySegment.ofArray(new byte[EntryLayout.BYTES]);
        EntryLayout.write(bytes, 0, entry, slot.queueOffset());
        run.file().write(RunFile.HEADER_BYTES + run.tableBytes() + slot.index() * EntryLayout.BYTES, bytes);
    }
}
