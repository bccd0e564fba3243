// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.cluster.config.BrokerLimits;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.Response;
import java.util.Optional;

/// The capacity of a queue of polls: limits on their number and size, and the memory budget. Owned by the shard's lane.
public final class PollLimits implements WaitQueue.Capacity {
    private final WaitReason reason;
    private final int maxCount;
    private final int maxPerConnection;
    private final long maxBytes;
    private int count;
    private long bytes;

    private PollLimits(WaitReason reason, int maxCount, int maxPerConnection, long maxBytes) {
        this.reason = reason;
        this.maxCount = maxCount;
        this.maxPerConnection = maxPerConnection;
        this.maxBytes = maxBytes;
    }

    /// Returns the configured limits on long polls, for one queue.
    public static PollLimits of(BrokerLimits limits) {
        return new PollLimits(
                WaitReason.MESSAGES,
                limits.count(Limit.MAX_WAITING_PULLS),
                limits.count(Limit.MAX_WAITING_PULLS_PER_CONNECTION),
                limits.get(Limit.MAX_WAITING_PULL_BYTES));
    }

    /// Returns a capacity that only the memory budget limits.
    public static PollLimits ofBudget(WaitReason reason) {
        return new PollLimits(reason, Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    @Override
    public Optional<Response> acquire(Exchange exchange, int countOfConnection) {
        if (count >= maxCount) return above(Limit.MAX_WAITING_PULLS, maxCount);
        if (countOfConnection >= maxPerConnection)
            return above(Limit.MAX_WAITING_PULLS_PER_CONNECTION, maxPerConnection);
        if (bytes + sizeOf(exchange) > maxBytes) return above(Limit.MAX_WAITING_PULL_BYTES, maxBytes);
        var rejection = exchange.admit(reason, WaitQueue.ENTRY_BYTES);
        if (rejection.isPresent()) return rejection;
        count++;
        bytes += sizeOf(exchange);
        return Optional.empty();
    }

    @Override
    public void release(Exchange exchange) {
        count--;
        bytes -= sizeOf(exchange);
    }

    private static long sizeOf(Exchange exchange) {
        return exchange.heapBytes() + WaitQueue.ENTRY_BYTES;
    }

    private Optional<Response> above(Limit limit, long value) {
        return Optional.of(Response.reject(
                reason.rejectionCode, "too many pulls are waiting on this node: " + limit.key() + " = " + value));
    }
}
