// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records which queues each kept file has, so that a search skips the other files without reading their tables.
///
/// Files with the same queues share one bitmap. Busy queues therefore cost nothing per file, and sporadic ones at most
/// one bit. Owned by the shard's lane.
final class QueueSets {
    /// The heap that a set takes with its map entry, excluding its bits.
    private static final long SET_BYTES = 96;

    private final Map<QueueKey, KeptQueue> byKey = new HashMap<>();
    private final List<KeptQueue> byId = new ArrayList<>();
    private final BitSet usedIds = new BitSet();
    private final Map<BitSet, QueueSet> sets = new HashMap<>();
    private long heapBytes;

    /// The queues of one or more files. It is valid until the last of them has released it.
    final class QueueSet {
        private final BitSet ids;
        private int fileCount;

        private QueueSet(BitSet ids) {
            this.ids = ids;
        }

        boolean has(KeptQueue queue) {
            return ids.get(queue.id);
        }

        Stream<KeptQueue> stream() {
            assert fileCount > 0 : "the queues of a removed file";
            return ids.stream().mapToObj(byId::get);
        }

        Stream<String> topics() {
            return stream().map(queue -> queue.key.topic()).distinct();
        }

        private long heapBytes() {
            return SET_BYTES + ids.size() / Byte.SIZE;
        }
    }

    /// Returns the queue, or null if no file has it.
    @Nullable
    KeptQueue get(QueueKey key) {
        return byKey.get(key);
    }

    List<QueueKey> keys() {
        return List.copyOf(byKey.keySet());
    }

    Set<String> topics() {
        return byKey.keySet().stream().map(QueueKey::topic).collect(Collectors.toSet());
    }

    /// Returns the set of a new file, which must `release` it when it is deleted.
    QueueSet acquire(KeptShape shape, List<KeptExtent> extents) {
        var ids = new BitSet();
        for (var extent : extents) {
            var queue = byKey.computeIfAbsent(extent.queue(), this::create);
            queue.include(shape, extent);
            ids.set(queue.id);
        }
        var set = sets.computeIfAbsent(BitSet.valueOf(ids.toLongArray()), QueueSet::new);
        if (set.fileCount++ == 0) {
            set.stream().forEach(queue -> queue.setCount++);
            heapBytes += set.heapBytes();
        }
        return set;
    }

    private KeptQueue create(QueueKey key) {
        var queue = new KeptQueue(key, usedIds.nextClearBit(0));
        usedIds.set(queue.id);
        if (queue.id == byId.size()) byId.add(queue);
        else byId.set(queue.id, queue);
        heapBytes += KeptQueue.HEAP_BYTES + key.topic().length();
        return queue;
    }

    void release(QueueSet set) {
        if (set.fileCount == 1) {
            set.stream().forEach(this::release);
            sets.remove(set.ids);
            heapBytes -= set.heapBytes();
        }
        set.fileCount--;
    }

    private void release(KeptQueue queue) {
        if (--queue.setCount > 0) return;
        byKey.remove(queue.key);
        usedIds.clear(queue.id);
        heapBytes -= KeptQueue.HEAP_BYTES + queue.key.topic().length();
    }

    void clear() {
        byKey.clear();
        byId.clear();
        usedIds.clear();
        sets.clear();
        heapBytes = 0;
    }

    long heapBytes() {
        return heapBytes;
    }
}
