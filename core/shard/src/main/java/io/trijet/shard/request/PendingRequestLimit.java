// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// Limits the number and total size of requests that wait on a node. Thread-safe.
public final class PendingRequestLimit {
    /// The waiting requests. Both numbers change in one step, so that no lane decides on half of another's change.
    private record Held(int count, long bytes) {}

    private final String what;
    private final int maxCount;
    private final long maxBytes;
    private final AtomicReference<Held> held = new AtomicReference<>(new Held(0, 0));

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
        while (true) {
            var before = held();
            var after = new Held(before.count + 1, before.bytes + size);
            boolean fits = before.count == 0 || (after.count <= maxCount && after.bytes <= maxBytes);
            if (!fits) return false;
            if (held.compareAndSet(before, after)) return true;
        }
    }

    /// Releases the capacity acquired for a request of this size.
    public void release(long size) {
        held.updateAndGet(before -> new Held(before.count - 1, before.bytes - size));
    }

    public int count() {
        return held().count;
    }

    private Held held() {
        return Objects.requireNonNull(held.get());
    }

    /// Returns the reason to give when a request exceeds the limit and its connection is closed. Closing makes
    /// every producer retry on another node, whereas an asynchronous producer would treat an error response as
    /// final (RocketMQ: `MQClientAPIImpl.onExceptionImpl`).
    public String rejection() {
        return "too many requests are waiting: max-" + what + " = " + maxCount + ", max-" + what + "-bytes = "
                + maxBytes;
    }
}
