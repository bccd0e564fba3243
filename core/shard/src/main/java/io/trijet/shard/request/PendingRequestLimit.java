// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the number and total size of requests that wait on a node. Thread-safe.
public final class PendingRequestLimit {
    private final String what;
    private final int maxCount;
    private final long maxBytes;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    /// Creates a limit. Error messages refer to its two bounds as the settings `max-<what>` and `max-<what>-bytes`.
    public PendingRequestLimit(String what, int maxCount, long maxBytes) {
        this.what = what;
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
    }

    /// Returns a new, independent limit with the same name and bounds.
    PendingRequestLimit emptyCopy() {
        return new PendingRequestLimit(what, maxCount, maxBytes);
    }

    /// Acquires capacity for a request of this size, or returns false if that would exceed a bound. Always succeeds
    /// if no other request is waiting.
    public boolean tryAcquire(long size) {
        int others = count.getAndIncrement();
        long before = bytes.getAndAdd(size);
        if (others == 0 || (others < maxCount && before + size <= maxBytes)) return true;
        release(size);
        return false;
    }

    /// Releases the capacity acquired for a request of this size.
    public void release(long size) {
        count.decrementAndGet();
        bytes.addAndGet(-size);
    }

    public int count() {
        return count.get();
    }

    /// Returns the reason to give when a request exceeds the limit and its connection is closed. Closing makes
    /// every producer retry on another node, whereas an asynchronous producer would treat an error response as
    /// final (RocketMQ: `MQClientAPIImpl.onExceptionImpl`).
    public String rejection() {
        return "too many requests are waiting: max-" + what + " = " + maxCount + ", max-" + what + "-bytes = "
                + maxBytes;
    }
}
