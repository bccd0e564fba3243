// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk.DiskFile;
import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueTable;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The verified queue table of a kept file, sorted by queue. It stays encoded, which takes a third of the memory.
/// Immutable.
final class KeptTable {
    private static final int OVERHEAD_BYTES = 160;

    private final MemorySegment bytes;
    private final int[] lineBounds;

    private KeptTable(MemorySegment bytes) {
        this.bytes = bytes;
        lineBounds = QueueTable.lineBounds(bytes);
    }

    /// Reads the table of a file that lacks `absentBytes` of archived records. Returns empty if both copies are
    /// damaged.
    static Optional<KeptTable> read(DiskFile file, KeptShape shape, long absentBytes) {
        long first = shape.tableAt() - absentBytes;
        return readCopy(file, shape, first + shape.tableBytes()).or(() -> readCopy(file, shape, first));
    }

    private static Optional<KeptTable> readCopy(DiskFile file, KeptShape shape, long position) {
        try {
            var table = KeptReader.read(file, position, shape.tableBytes());
            boolean isSound = KeptFile.checksum(table) == shape.tableCrc()
                    && QueueTable.dataBytes(table) == (long) shape.entries() * EntryLayout.BYTES;
            return isSound ? Optional.of(new KeptTable(table)) : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    List<KeptExtent> extents() {
        return QueueTable.read(bytes).stream().map(KeptExtent::new).toList();
    }

    Set<String> topics() {
        return QueueTable.read(bytes).stream().map(line -> line.key().topic()).collect(Collectors.toSet());
    }

    Optional<KeptExtent> find(QueueKey queue) {
        int low = 0;
        int high = lineBounds.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            var encoded = bytes.asSlice(lineBounds[middle], lineBounds[middle + 1] - lineBounds[middle]);
            var line = QueueTable.read(encoded).getFirst();
            int order = line.key().compareTo(queue);
            if (order == 0) return Optional.of(new KeptExtent(withKey(line, queue)));
            if (order < 0) low = middle + 1;
            else high = middle;
        }
        return Optional.empty();
    }

    /// Substitutes the caller's key, so that a cached line holds no copy of the topic name.
    private static QueueTable.Line withKey(QueueTable.Line line, QueueKey queue) {
        return new QueueTable.Line(queue, line.firstOffset(), line.firstEntry(), line.count(), line.checksum());
    }

    long heapBytes() {
        return OVERHEAD_BYTES + bytes.byteSize() + (long) Integer.BYTES * lineBounds.length;
    }
}
