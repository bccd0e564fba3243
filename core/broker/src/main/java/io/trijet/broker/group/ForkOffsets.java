// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.shard.ShardContext;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.PositionSearch;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;

/// Finds the offset at which a fork divides a queue. Owned by the shard's lane.
///
/// Among kept messages this can take hundreds of dependent cold reads. All requests for a queue therefore continue one
/// search, which also outlives the requests whose clients time out.
final class ForkOffsets {
    /// The number of searches that are remembered. Concurrent searches beyond it may have to start over.
    private static final Tunable MAX_SEARCHES = new Tunable("ForkOffsets.MAX_SEARCHES", 4096, 16);

    /// The estimated heap size of a search and its key, without the topic's name.
    private static final long SEARCH_BYTES = 192;

    private record Key(QueueKey queue, long position) {}

    private final ConsumeQueues queues;
    private final MemoryAccount memory;
    private final int maxSearches;
    /// The searches, least recently used first.
    private final LinkedHashMap<Key, PositionSearch> searches = new LinkedHashMap<>(16, 0.75f, true);

    ForkOffsets(ShardContext context, ConsumeQueues queues) {
        this.queues = queues;
        memory = context.account(MemoryHolder.CONSUMER_NOTES);
        maxSearches = context.tuned(MAX_SEARCHES);
    }

    /// Returns the first queue offset whose record may lie at or above `position`.
    long firstFrom(QueueKey queue, long position) throws ColdReadException {
        var search = searches.computeIfAbsent(new Key(queue, position), this::begin);
        if (searches.size() > maxSearches)
            memory.release(bytes(searches.pollFirstEntry().getKey()));
        try {
            return CachedReads.attempt(() -> search.firstFrom(queues.minOffset(queue)));
        } catch (IOException e) {
            throw new UncheckedIOException("consume queue " + queue, e);
        }
    }

    private PositionSearch begin(Key key) {
        memory.reserve(bytes(key));
        return new PositionSearch(queues, key.queue, key.position);
    }

    private static long bytes(Key key) {
        return SEARCH_BYTES + key.queue.topic().length();
    }

    void clear() {
        searches.clear();
        memory.set(0);
    }
}
