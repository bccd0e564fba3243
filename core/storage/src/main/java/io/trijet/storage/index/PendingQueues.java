// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;

/// Writes the consume queue entries that are in memory now as a new run. Queues without new entries are listed with
/// their end. More entries may be added to the queues meanwhile.
final class PendingQueues implements RunFile.Content {
    private record Part(ConsumeQueue queue, long firstOffset, int count) {}

    private final int step;
    private final List<Part> parts;
    private final ArrayList<QueueTable.Line> lines;

    private long firstEntry;
    private int written;
    private CRC32C checksum = new CRC32C();

    /// `step`: entries, or queues without any, written in one piece.
    PendingQueues(Collection<ConsumeQueue> queues, int step) {
        this.step = step;
        parts = queues.stream()
                .map(queue -> new Part(queue, queue.maxOffset() - queue.pendingCount(), queue.pendingCount()))
                .toList();
        lines = new ArrayList<>(parts.size());
    }

    int count() {
        return parts.stream().mapToInt(Part::count).sum();
    }

    @Override
    public int tableBytes() {
        return parts.stream()
                .mapToInt(part -> QueueTable.bytes(part.queue.key()))
                .sum();
    }

    @Override
    public boolean write(RunWriter out) throws IOException {
        for (int room = step; room > 0 && lines.size() < parts.size(); room--) {
            var part = parts.get(lines.size());
            int end = Math.min(part.count, written + room);
            part.queue.writePendingTo(out, written, end, checksum);
            room -= end - written;
            written = end;
            if (written == part.count) end(part);
        }
        return lines.size() < parts.size();
    }

    private void end(Part part) {
        lines.add(new QueueTable.Line(
                part.queue.key(), part.firstOffset, firstEntry, part.count, (int) checksum.getValue()));
        firstEntry += part.count;
        written = 0;
        checksum = new CRC32C();
    }

    /// One for each queue, once all is written.
    List<QueueTable.Line> lines() {
        return lines;
    }

    @Override
    public MemorySegment table() {
        return QueueTable.write(lines);
    }
}
