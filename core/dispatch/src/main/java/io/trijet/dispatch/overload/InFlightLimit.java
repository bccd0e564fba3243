// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import io.trijet.environment.Clock;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the requests that the clients of one protocol have in flight on a node, and divides that among them.
///
/// The limit is what the node has lately completed in a quarter of a second, so a request waits about that long behind
/// others however slow the disks are. A connection may hold a multiple of what is still free: one alone gets most of
/// the limit, several get equal parts, and some is always left for the next (dynamic thresholds; Choudhury and Hahne,
/// 1998). Thread-safe.
public final class InFlightLimit {
    /// The maximum number of requests in flight per protocol. It is chosen so that remoting and gRPC together stay
    /// below the node's default queue limits (`max-forwarded`, `max-parked` and `lane-limit`).
    static final Tunable MAX_COUNT = new Tunable("InFlightLimit.MAX_COUNT", 4096, 16);
    static final Tunable MIN_BYTES = new Tunable("InFlightLimit.MIN_BYTES", 2 << 20, 4096);
    static final long MAX_BYTES = 16 << 20;
    /// The bytes that each connection may have in flight even when the node-wide limit is reached, since a single
    /// large message can exhaust that limit.
    static final Tunable LIGHT_BYTES = new Tunable("InFlightLimit.LIGHT_BYTES", 64 << 10, 1024);
    static final long PERIOD_NANOS = 250_000_000L;
    private static final int TIMES_FREE = 4;

    private final Clock clock;
    private final MemoryBudget memory;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong completedBytes = new AtomicLong();
    private final AtomicLong periodStartNanos;
    private final int maxCount;
    private final int minBytes;
    private final int lightBytes;
    private volatile long limitBytes;

    public InFlightLimit(Clock clock, MemoryBudget memory, Tuning tuning) {
        lightBytes = tuning.get(LIGHT_BYTES);
        minBytes = tuning.get(MIN_BYTES);
        maxCount = tuning.get(MAX_COUNT);
        this.clock = clock;
        this.memory = memory;
        periodStartNanos = new AtomicLong(clock.nanos());
        limitBytes = minBytes;
    }

    /// Creates the flow-control window for a new connection.
    public ClientWindow newWindow() {
        return new ClientWindow(this);
    }

    /// Returns whether a connection with `heldCount` requests and `heldBytes` in flight may start another request.
    boolean admits(int heldCount, long heldBytes) {
        long freeMemory = memory.limitBytes(MemoryShare.REQUESTS) - memory.usedBytes(MemoryShare.REQUESTS);
        return heldCount < TIMES_FREE * (maxCount - count.get())
                && heldBytes < Math.max(lightBytes, TIMES_FREE * (limitBytes - bytes.get()))
                && heldBytes < freeMemory;
    }

    void began(long size) {
        count.incrementAndGet();
        bytes.addAndGet(size);
    }

    void ended(long size) {
        count.decrementAndGet();
        bytes.addAndGet(-size);
        completedBytes.addAndGet(size);
        long now = clock.nanos();
        long start = periodStartNanos.get();
        if (now - start >= PERIOD_NANOS && periodStartNanos.compareAndSet(start, now))
            limitBytes = Math.clamp(completedBytes.getAndSet(0) / ((now - start) / PERIOD_NANOS), minBytes, MAX_BYTES);
    }
}
