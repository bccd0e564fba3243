// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.shard.ShardContext;

/// Decides how large the response to a pull may be. Owned by the shard's lane.
///
/// Bytes beyond the default limit are granted only while the connection and the memory budget have room to spare. A
/// consumer pulls all its queues at once, so large responses to all of them could get it disconnected on every attempt.
final class PullSizes {
    static final int DEFAULT_MESSAGES = (int) Limit.MAX_PULL_MESSAGES.standard();
    private static final int DEFAULT_BYTES = (int) Limit.MAX_PULL_BYTES.standard();
    /// The heap size of an index entry in a list.
    private static final int ENTRY_BYTES = 56;

    private final ShardContext context;
    private final MemoryAccount building;

    PullSizes(ShardContext context) {
        this.context = context;
        building = context.account(MemoryHolder.PULL_RESPONSES);
    }

    /// Returns the limits of the response that is built next, and reserves its memory until `release` is called.
    PullScan.Room reserve(PendingPull pulling) {
        var limits = context.config().limits();
        int messages = Math.clamp(pulling.pull.maxMessages(), 1, limits.count(Limit.MAX_PULL_MESSAGES));
        int bytes = Math.clamp(limits.get(Limit.MAX_PULL_BYTES), 1, Math.max(1, pulling.pull.maxBytes()));
        if (bytes > DEFAULT_BYTES) {
            long spare = Math.min(pulling.exchange.connection().spareBytes(), spareMemoryBytes());
            bytes = Math.clamp(spare, DEFAULT_BYTES, bytes);
            building.set(bytes - DEFAULT_BYTES);
        }
        return new PullScan.Room(messages, bytes);
    }

    /// Reserves memory for `count` more index entries of a scan until `release` is called. Returns false if there
    /// is no room.
    boolean reserveEntries(int count) {
        long bytes = (long) ENTRY_BYTES * count;
        boolean hasRoom = building.admits(bytes);
        if (hasRoom) building.reserve(bytes);
        return hasRoom;
    }

    void release() {
        if (building.heldBytes() > 0) building.set(0);
    }

    /// Returns the memory for one large response. It is built on the heap and then waits in network buffers, and
    /// leaves three quarters of both to other requests.
    private long spareMemoryBytes() {
        var memory = context.memory();
        long heap = (memory.limitBytes(MemoryShare.REQUESTS) - memory.usedBytes(MemoryShare.REQUESTS)) / 4;
        long buffers = memory.limitBytes(MemoryShare.NETWORK) / 4 - memory.usedBytes(MemoryShare.NETWORK);
        return Math.min(heap, buffers);
    }
}
