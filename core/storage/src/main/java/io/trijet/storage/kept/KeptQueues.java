// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.index.OlderMessages;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds kept messages by queue and offset, across files. Owned by the shard's lane.
final class KeptQueues implements OlderMessages {
    private final KeptMessages kept;
    /// The extents (consecutive messages within one file) of each queue, ordered by first offset.
    private final Map<QueueKey, ArrayList<KeptExtent>> extents = new HashMap<>();

    KeptQueues(KeptMessages kept) {
        this.kept = kept;
    }

    void add(KeptFile file) {
        for (var extent : file.extents()) {
            if (extent.firstOffset() == extent.end()) continue;
            var all = extents.computeIfAbsent(extent.queue(), _ -> new ArrayList<>());
            if (!file.isTrimmed()) resolveOverlaps(all, extent);
            all.removeIf(other -> other.firstOffset() == other.end());
            all.add(extentOf(all, extent.firstOffset()) + 1, extent);
        }
    }

    /// Trims the offset ranges in `all` that overlap the new range, `exact`, because lookups need disjoint ranges.
    /// Only a damaged file can overlap: if a newer file replaces part of it, corrupt index entries may hide the
    /// offset at which that part begins or ends.
    private void resolveOverlaps(List<KeptExtent> all, KeptExtent exact) {
        for (var other : all)
            if (other.file().isTrimmed() && kept.damage().has(other.file())) other.trimOverlapWith(exact);
    }

    void remove(KeptFile file) {
        for (var extent : file.extents())
            extents.computeIfPresent(extent.queue(), (_, all) -> {
                all.remove(extent);
                return all.isEmpty() ? null : all;
            });
    }

    @Override
    public boolean isEmpty() {
        return kept.isEmpty();
    }

    /// Returns the offset of the queue's first message at or above the log position `start`. Corrupt index entries
    /// at the boundary count as being above it.
    @Override
    public long firstOffset(QueueKey queue, long start) {
        for (var extent : extents.getOrDefault(queue, new ArrayList<>())) {
            if (extent.file().to() <= start) continue;
            kept.use(extent.file());
            long first = extent.boundary(start, why -> kept.unreadable(extent.file(), why))
                    .low();
            if (first < extent.end()) return first;
        }
        return NOTHING;
    }

    @Override
    public List<QueueEntry> get(QueueKey queue, long queueOffset, int maxCount) {
        var found = new ArrayList<QueueEntry>();
        var all = extents.getOrDefault(queue, new ArrayList<>());
        while (found.size() < maxCount) {
            long next = queueOffset + found.size();
            int number = extentOf(all, next);
            if (number < 0 || !all.get(number).has(next)) break;
            if (!read(all.get(number), queueOffset, maxCount, found)) break;
        }
        return found;
    }

    /// Appends the next index entries of `extent` to `found`, whose first entry is at `queueOffset`. Returns false
    /// if an entry is unreadable and no file fetched from another replica has it.
    private boolean read(KeptExtent extent, long queueOffset, int maxCount, List<QueueEntry> found) {
        kept.use(extent.file());
        try {
            extent.read(queueOffset + found.size(), maxCount - found.size(), found);
            return true;
        } catch (IOException e) {
            kept.unreadable(extent.file(), e);
            var copy = kept.peerCopies().entry(extent.file(), extent.queue(), queueOffset + found.size());
            copy.ifPresent(found::add);
            return copy.isPresent();
        }
    }

    /// Returns the index of the last extent that starts at or before `queueOffset`, or -1 if there is none.
    private static int extentOf(List<KeptExtent> all, long queueOffset) {
        int low = -1;
        int high = all.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >> 1;
            if (all.get(middle).firstOffset() <= queueOffset) low = middle;
            else high = middle - 1;
        }
        return low;
    }
}
