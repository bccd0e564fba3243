// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repairs the consume queue files that `DamageMarkers` names, before the index is opened. Blocks.
///
/// A file that it cannot repair keeps its marker, so `ConsumeQueues.open` drops it with all later files, and the log is
/// indexed again from there. A crash repeats the repair.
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

    /// Repairs the files in which a read that could not wait has found damaged entries.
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
            var repair = new EntryRepair(context, log, run);
            do repair.read();
            while (repair.write());
            run.file().fsync();
        } finally {
            run.close();
        }
    }
}
