// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import io.trijet.environment.Tuning;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Collection;
import java.util.zip.CRC32C;

/// Writes the consume queue entries that are in memory now as a new run. Queues without new entries are listed with
/// their end. More entries may be added to the queues meanwhile.
final class PendingQueues implements RunFile.Content {
    private final int step;
    private final ConsumeQueue[] queues;
    private final long[] firstOffsets;
    private final int[] counts;
    private final int tableBytes;
    private final TableWriter table;
    private final CRC32C checksum = new CRC32C();
    private int listed;
    private long firstEntry;
    private int written;

    /// Prepares to write the in-memory entries of the given queues as an index file. `step` limits the number of
    /// entries and queues that one call of `write` processes.
    PendingQueues(Collection<ConsumeQueue> known, int step, Tuning tuning) {
        this.step = step;
        queues = known.toArray(ConsumeQueue[]::new);
        firstOffsets = Arrays.stream(queues)
                .mapToLong(queue -> queue.maxOffset() - queue.pendingCount())
                .toArray();
        counts = Arrays.stream(queues).mapToInt(ConsumeQueue::pendingCount).toArray();
        tableBytes = Arrays.stream(queues)
                .mapToInt(queue -> QueueTable.bytes(queue.key()))
                .sum();
        table = new TableWriter(tuning);
    }

    int count() {
        return Arrays.stream(counts).sum();
    }

    @Override
    public int tableBytes() {
        return tableBytes;
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        for (int room = step; room > 0 && listed < queues.length; room--) {
            int end = Math.min(counts[listed], written + room);
            if (end > written) queues[listed].writePendingTo(out, written, end, checksum);
            room -= end - written;
            written = end;
            if (written == counts[listed]) endQueue(out);
        }
        return listed < queues.length;
    }

    private void endQueue(RunWriter out) throws IOException {
        var queue = queues[listed];
        var line =
                new QueueTable.Line(queue.key(), firstOffsets[listed], firstEntry, written, (int) checksum.getValue());
        table.add(line, queue, out);
        listed++;
        firstEntry += written;
        written = 0;
        checksum.reset();
    }

    @Override
    public MemorySegment table() {
        return table.endPage();
    }

    /// Switches the queues from their in-memory entries to the completed index file `run`.
    void moveTo(RunFile run, QueueRuns runs) {
        runs.added(run, table.pages());
        for (int i = 0; i < queues.length; i++) queues[i].stored(run, counts[i]);
    }
}
