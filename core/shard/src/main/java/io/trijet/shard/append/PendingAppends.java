// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.append;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.ShardContext;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Queue of appended records that wait to be committed, in log order: a ring buffer that grows to its limit.
///
/// Owned by the shard's lane. Invariant: ends and deadlines never decrease from head to tail. A record takes one slot
/// in each of the parallel arrays.
public final class PendingAppends {
    private static final Tunable FIRST_CAPACITY = new Tunable("PendingAppends.FIRST_CAPACITY", 1024, 1);

    /// The number of small periodic records that are still accepted once the limit on pending records is reached.
    static final int RESERVE_COUNT = 4096;

    private static final long MAX_OVERDUE_NANOS = 30_000_000_000L;

    private final int maxCount;
    private final long maxBytes;
    private final LongPredicate isBackedUp;
    private long[] ends;
    private long[] deadlines;
    private int[] sizes;
    private @Nullable AppendListener[] waiters;
    private int head;
    private int count;
    private long bytes;

    public PendingAppends(ShardContext context) {
        this(
                context.config().limits().count(Limit.MAX_UNACKNOWLEDGED_COUNT),
                context.config().limits().get(Limit.MAX_UNACKNOWLEDGED_BYTES),
                deadline -> isTooLate(context.clock().nanos() - deadline, context.memory()),
                context.tuning());
    }

    /// Creates the queue. The predicate `isBackedUp` receives the oldest record's deadline, and returns true if
    /// that record is so overdue that new ones must be rejected.
    PendingAppends(int maxCount, long maxBytes, LongPredicate isBackedUp, Tuning tuning) {
        this.maxCount = maxCount;
        this.maxBytes = maxBytes;
        this.isBackedUp = isBackedUp;
        int capacity = tuning.get(FIRST_CAPACITY);
        ends = new long[capacity];
        deadlines = new long[capacity];
        sizes = new int[capacity];
        waiters = new AppendListener[capacity];
    }

    /// Returns whether another record of this size is within the limits. An empty queue always accepts one.
    public boolean hasRoom(int size) {
        return count < maxCount && (count == 0 || bytes + size <= maxBytes) && !isBackedUp();
    }

    /// Returns whether a request may wait for the pending records. It adds no bytes, so their size does not matter.
    public boolean hasRoomToWait() {
        return count < maxCount && !isBackedUp();
    }

    /// Returns whether a small periodic record may be added. Such records may exceed the normal limit by a reserve,
    /// so that they do not starve on a leader that is always at that limit.
    public boolean hasReserve() {
        return count - RESERVE_COUNT < maxCount && !isBackedUp();
    }

    private boolean isBackedUp() {
        return count > 0 && isBackedUp.test(deadlines[head]);
    }

    /// Returns whether new records must be rejected because the oldest uncommitted one is overdue: by 30 s, or at
    /// all if request memory is exhausted.
    ///
    /// In `raft` mode pending records never time out, so requests pile up when clients give up and resend. The
    /// memory budget alone cannot bound them, because it only estimates what a cancelled gRPC call keeps.
    private static boolean isTooLate(long overdueNanos, MemoryBudget memory) {
        return overdueNanos >= MAX_OVERDUE_NANOS || (overdueNanos >= 0 && !memory.hasRoom(MemoryShare.REQUESTS, 0));
    }

    /// Adds the record that ends at `end`. Does not check the limits, which the broker's own state changes may
    /// exceed.
    void add(long end, long deadlineNanos, int size, AppendListener waiter) {
        assert count == 0 || ends[slot(count - 1)] <= end : "end " + end + " before " + ends[slot(count - 1)];
        if (count == ends.length) grow();
        int slot = slot(count);
        ends[slot] = end;
        deadlines[slot] = deadlineNanos;
        sizes[slot] = size;
        waiters[slot] = waiter;
        count++;
        bytes += size;
    }

    /// Completes all records that end at or below the high watermark, `safeEnd`, as committed.
    void safe(long safeEnd, LongConsumer deadlinesMet) {
        while (count > 0 && ends[head] <= safeEnd) {
            if (sizes[head] > 0) deadlinesMet.accept(deadlines[head]);
            remove().reported(AppendOutcome.SAFE);
        }
    }

    /// Completes all records whose deadline has passed, with the outcome that `outcomeOf` returns for their end
    /// position.
    void expire(long nowNanos, LongFunction<AppendOutcome> outcomeOf) {
        while (count > 0 && deadlines[head] - nowNanos <= 0) {
            var outcome = outcomeOf.apply(ends[head]);
            remove().reported(outcome);
        }
    }

    /// Completes all pending records with `outcome`.
    void broadcast(AppendOutcome outcome) {
        while (count > 0) remove().reported(outcome);
    }

    /// Returns the deadline of the oldest record. The queue must not be empty.
    long firstDeadlineNanos() {
        assert count > 0 : "nobody waits";
        return deadlines[head];
    }

    public int count() {
        return count;
    }

    public long bytes() {
        return bytes;
    }

    private AppendListener remove() {
        var waiter = waiters[head];
        assert waiter != null : "empty slot " + head + " of " + count;
        waiters[head] = null;
        bytes -= sizes[head];
        head = (head + 1) % ends.length;
        count--;
        return waiter;
    }

    private int slot(int index) {
        return (head + index) % ends.length;
    }

    private void grow() {
        int capacity = ends.length * 2;
        int untilEnd = ends.length - head;
        ends = unroll(ends, new long[capacity], untilEnd);
        deadlines = unroll(deadlines, new long[capacity], untilEnd);
        sizes = unroll(sizes, new int[capacity], untilEnd);
        waiters = unroll(waiters, new AppendListener[capacity], untilEnd);
        head = 0;
    }

    /// Copies a full ring to the start of a larger array.
    private <A> A unroll(A ring, A larger, int untilEnd) {
        System.arraycopy(ring, head, larger, 0, untilEnd);
        System.arraycopy(ring, 0, larger, untilEnd, head);
        return larger;
    }
}
