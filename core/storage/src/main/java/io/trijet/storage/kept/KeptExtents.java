// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.io.IOException;
import java.util.Optional;

/// Finds the part of a queue that one kept file serves: the line of its table, less what newer files have replaced.
///
/// Every read is safe to abort (`CachedReads`). Owned by the shard's lane.
final class KeptExtents {
    private final KeptMessages kept;
    private final KeptCache cache;

    KeptExtents(KeptMessages kept, KeptCache cache) {
        this.kept = kept;
        this.cache = cache;
    }

    /// Returns the extent of one of the file's queues. If the table cannot be read, marks the file as damaged and
    /// returns empty.
    Optional<KeptExtent> of(KeptFile file, KeptQueue queue) {
        var cached = cache.extent(file, queue);
        if (cached != null) return Optional.of(cached);
        try {
            var line = cache.table(file).find(queue.key);
            if (line.isEmpty()) throw new IOException("its queue table is not sorted at " + queue.key);
            var extent = file.isTrimmed() ? trim(file, queue, line.get()) : line.get();
            cache.put(file, queue, extent);
            return Optional.of(extent);
        } catch (IOException e) {
            kept.unreadable(file, e);
            return Optional.empty();
        }
    }

    /// Cuts an extent to its file's range. If corrupt entries hide a boundary, they stay in the extent, unless the
    /// neighbouring file has their offsets.
    private KeptExtent trim(KeptFile file, KeptQueue queue, KeptExtent whole) {
        var lower = boundary(file, whole, file.from());
        var upper = boundary(file, whole, file.to());
        long first = lower.low();
        long end = upper.high();
        if (first < lower.high())
            first = Math.max(
                    first, neighbour(file, queue, -1).map(KeptExtent::end).orElse(first));
        if (end > upper.low())
            end = Math.min(
                    end, neighbour(file, queue, 1).map(KeptExtent::firstOffset).orElse(end));
        return whole.between(first, end);
    }

    /// Returns the queue's extent in the nearest untrimmed file in `direction` (1 or -1).
    private Optional<KeptExtent> neighbour(KeptFile file, KeptQueue queue, int direction) {
        var files = kept.files();
        for (int index = files.indexFrom(file.from()); index >= 0 && index < files.size(); index += direction) {
            var other = files.get(index);
            if (!other.isTrimmed() && other.queues().has(queue)) return of(other, queue);
        }
        return Optional.empty();
    }

    KeptExtent.Boundary boundary(KeptFile file, KeptExtent extent, long position) {
        return extent.boundary(cache.reader(file), position, why -> kept.unreadable(file, why));
    }

    /// Returns true if newer files are known to have replaced all messages of the file.
    boolean areAllReplaced(KeptFile file) {
        if (!file.isTrimmed()) return file.shape().entries() == 0;
        return file.queues().stream()
                .allMatch(queue -> of(file, queue)
                        .filter(extent -> extent.firstOffset() == extent.end())
                        .isPresent());
    }
}
