// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.environment.Address;
import io.trijet.storage.index.QueueKey;
import java.util.Optional;

/// The client that last pulled each queue for each consumer group on this replica. Beyond a limit, the least recently
/// pulled entries are evicted. Owned by the shard's lane.
public final class QueueReaders {
    static final int MAX_QUEUES = 10_000;
    /// The heap size of an entry, excluding the characters of its names.
    private static final int ENTRY_BYTES = 200;

    /// A client's connection address, and the time of its pull.
    public record Reader(Address address, long nanos) {}

    private record Key(String group, QueueKey queue) {}

    private final RecentTable<Key, Reader> readers;

    QueueReaders(TrafficMemory memory) {
        readers = new RecentTable<>(
                MAX_QUEUES,
                memory,
                key -> ENTRY_BYTES + key.group.length() + key.queue.topic().length());
    }

    /// Evicts entries beyond the count and memory limits. Called every second.
    void trim() {
        readers.evict(_ -> false);
    }

    public void pulled(String group, QueueKey queue, Reader reader) {
        readers.put(new Key(group, queue), reader);
    }

    public Optional<Reader> of(String group, QueueKey queue) {
        return Optional.ofNullable(readers.get(new Key(group, queue)));
    }
}
