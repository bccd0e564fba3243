// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;

/// A node's account of the memory that clients and operators can make it hold, derived from its maximum heap.
///
/// The shares on the heap and their common pool add up to 70 % of it; the rest is for the node itself and for garbage.
/// Thread-safe. Checking and reserving are two steps, so each thread can exceed a limit by one reservation.
///
/// Half of what `STATE` leaves unused is lent to connections, and then to polls. Only these can return memory when the
/// state grows: a poll ends within seconds, and a connection can be closed.
///
/// The minimums of all holders add up to at most the other 30 %. If a node has too many shards for that, the minimums
/// that each shard has are reduced in proportion.
public final class MemoryBudget {
    /// The smallest heap size with which the launcher and the Helm chart start a node.
    public static final long DEFAULT_HEAP_BYTES = 256L << 20;

    private static final int HEAP_PERCENT = 70;
    private static final int POOL_PERCENT = 16;
    private static final MemoryShare[] POOLED = Arrays.stream(MemoryShare.values())
            .filter(share -> share.kind == MemoryShare.Kind.POOLED)
            .toArray(MemoryShare[]::new);

    /// The key of the only account of a holder that has a minimum. `shard` is 0 unless the minimum is per shard.
    private record Owner(MemoryHolder holder, int shard) {}

    private final long heapBytes;
    private final AtomicLongArray used = new AtomicLongArray(MemoryShare.values().length);
    private final AtomicLongArray rejections = new AtomicLongArray(MemoryShare.values().length);
    private final Map<Owner, MemoryAccount> withMinimum = new ConcurrentHashMap<>();
    private final MemoryAccount connections;

    public MemoryBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        connections = open(MemoryHolder.CONNECTIONS);
    }

    /// Creates a budget for the default heap size.
    public static MemoryBudget standard() {
        return new MemoryBudget(DEFAULT_HEAP_BYTES);
    }

    public long heapBytes() {
        return heapBytes;
    }

    /// Returns an account of a holder whose minimum is not per shard. A holder with a minimum has a single account,
    /// so that opening it again does not multiply the minimum. Any other holder gets a new account.
    public MemoryAccount open(MemoryHolder holder) {
        assert !holder.minimum.isPerShard() : holder + " has an account on each shard";
        return open(holder, 0, 1);
    }

    /// Like `open(holder)`, for a component of the shard with this number. It accepts every holder.
    public MemoryAccount open(MemoryHolder holder, int shard, int shardCount) {
        if (!holder.hasMinimum()) return new MemoryAccount(this, holder, 0);
        return withMinimum.computeIfAbsent(
                new Owner(holder, holder.minimum.isPerShard() ? shard : 0),
                _ -> new MemoryAccount(this, holder, minimumBytes(holder.minimum, shardCount)));
    }

    /// Returns the minimum of one account. A heap below the default counts as the default, because nodes are not
    /// started with less.
    private long minimumBytes(MemoryMinimum minimum, int shardCount) {
        long declared = minimum.totalBytes(heapBytes, shardCount) / minimum.accountCount(shardCount);
        if (!minimum.growsWithShards()) return declared;
        long allowed = Math.max(heapBytes, DEFAULT_HEAP_BYTES) / 100 * (100 - HEAP_PERCENT);
        long ofShards = 0;
        for (var holder : MemoryHolder.values()) {
            long total = holder.minimum.totalBytes(heapBytes, shardCount);
            if (holder.minimum.growsWithShards()) ofShards += total;
            else allowed -= total;
        }
        return ofShards <= allowed ? declared : declared * allowed / ofShards;
    }

    /// Returns the account that tracks the memory of client connections. When `overdueBytes` is positive, the
    /// account's user must close connections to free that amount.
    public MemoryAccount connections() {
        return connections;
    }

    public long usedBytes(MemoryShare share) {
        return used.get(slot(share));
    }

    /// Returns a memory category's current limit. For a pooled category, this includes the part of the common pool
    /// that other categories are not using.
    public long limitBytes(MemoryShare share) {
        if (share.kind != MemoryShare.Kind.POOLED) return share.reservedBytes(heapBytes);
        long pool = poolBytes();
        for (var other : POOLED) if (other != share) pool -= Math.max(0, usedBytes(other) - ownBytes(other));
        return ownBytes(share) + Math.max(0, pool);
    }

    private long poolBytes() {
        return heapBytes / 100 * POOL_PERCENT;
    }

    /// Returns the memory that a category may use without drawing on the common pool. This is its reservation, plus
    /// any memory that it may borrow from the unused reservation for replicated state.
    private long ownBytes(MemoryShare share) {
        long reserved = share.reservedBytes(heapBytes);
        if (share == MemoryShare.REQUESTS) return reserved;
        long loan = Math.max(0, MemoryShare.STATE.reservedBytes(heapBytes) - usedBytes(MemoryShare.STATE)) / 2;
        long ofConnections = Math.min(loan, connections.heldBytes());
        return reserved + (share == MemoryShare.CLIENTS ? ofConnections : loan - ofConnections);
    }

    /// Returns how many bytes must be freed by closing connections. Connections may borrow memory that is reserved
    /// for replicated state, and must give it back when that state grows. Returns 0 while the heap as a whole has
    /// room.
    public long overdueBytes() {
        long heapExcess = -(heapBytes / 100 * HEAP_PERCENT);
        for (var share : MemoryShare.values())
            if (share.kind != MemoryShare.Kind.OFF_HEAP) heapExcess += usedBytes(share);
        long shareExcess = usedBytes(MemoryShare.CLIENTS) - ownBytes(MemoryShare.CLIENTS) - poolBytes();
        return Math.max(0, Math.min(heapExcess, shareExcess));
    }

    public boolean hasRoom(MemoryShare share, long bytes) {
        return usedBytes(share) + bytes <= limitBytes(share);
    }

    /// Counts work that is rejected because its memory category is full, and returns the reason for the client.
    public String reject(MemoryShare share) {
        rejections.incrementAndGet(slot(share));
        return "the node's memory budget for " + share.label() + " is used up; try again, or raise TRIJET_NODE_HEAP";
    }

    public long rejectionCount(MemoryShare share) {
        return rejections.get(slot(share));
    }

    void add(MemoryShare share, long bytes) {
        used.addAndGet(slot(share), bytes);
    }

    @SuppressWarnings("EnumOrdinal") // An index in memory, never stored or sent.
    private static int slot(MemoryShare share) {
        return share.ordinal();
    }
}
