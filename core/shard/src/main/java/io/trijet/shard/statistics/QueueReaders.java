// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.statistics;

import io.trijet.environment.Address;
import io.trijet.storage.index.QueueKey;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;

/// The client that last pulled each queue for each consumer group on this replica. Beyond a limit, the least recently
/// pulled entries are evicted. Owned by the shard's lane.
public final class QueueReaders {
    static final int MAX_QUEUES = 10_000;

    /// The address of a connection, and when it pulled.
    public record Reader(Address address, long nanos) {}

    private record Key(String group, QueueKey queue) {}

    private final SequencedMap<Key, Reader> readers = new LinkedHashMap<>();

    public void pulled(String group, QueueKey queue, Reader reader) {
        readers.putLast(new Key(group, queue), reader);
        if (readers.size() > MAX_QUEUES) readers.pollFirstEntry();
    }

    public Optional<Reader> of(String group, QueueKey queue) {
        return Optional.ofNullable(readers.get(new Key(group, queue)));
    }
}
