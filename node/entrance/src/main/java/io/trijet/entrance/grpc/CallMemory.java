// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.session.call.Method;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;

/// The heap of the gRPC calls in progress on all event loops, in the share `REQUESTS`. Thread-safe.
///
/// Sends and receives take at most two thirds of the share, so that the broker has memory to serve them. Other calls,
/// such as acknowledgements, and those of a connection that holds little may use all of it and a small reserve. In both
/// cases a connection is busy once it holds more than is still free, so there is always room for the next connection.
///
/// The share's other users can overdraw it by more than that reserve. The calls that keep consumers going therefore
/// have a second one, on top of whatever the calls held when the first ran out.
final class CallMemory {
    /// A few ordinary calls.
    private static final int LIGHT_BYTES = 8 << 10;

    private static final long NO_CEILING = -1;

    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final int loopCount;
    private final long reserveBytes;
    private final AtomicLong largeBytes = new AtomicLong();
    /// What the calls may hold with the second reserve, while the first is used up.
    private final AtomicLong ceilingBytes = new AtomicLong(NO_CEILING);

    /// The budgets that wait for their first large request, in order. Guarded by this object's lock.
    private final SequencedSet<MessageBudget> turns = new LinkedHashSet<>();

    CallMemory(MemoryBudget budget, int loopCount) {
        this.budget = budget;
        this.loopCount = loopCount;
        account = budget.open(MemoryShare.REQUESTS);
        reserveBytes = budget.heapBytes() / 100;
    }

    /// Whether a connection whose other calls hold so much may go on with a call of this method.
    boolean admits(Method method, long connectionBytes) {
        boolean isBulk = method == Method.SEND_MESSAGE || method == Method.RECEIVE_MESSAGE;
        if (isBulk && connectionBytes > LIGHT_BYTES) return connectionBytes < freeBytes();
        boolean isNewWork = method == Method.SEND_MESSAGE || method == Method.WATCH || method.isStream();
        return connectionBytes < (isNewWork ? freeWithReserveBytes() : freeWithBothReservesBytes());
    }

    /// A rejected call takes memory too, until its client has read the rejection. True if that has gone too far.
    boolean isOverdrawnBy(long connectionBytes) {
        return connectionBytes > LIGHT_BYTES && freeWithBothReservesBytes() < 0;
    }

    /// What is left for sends and receives.
    private long freeBytes() {
        long limit = budget.limitBytes(MemoryShare.REQUESTS);
        return Math.min(limit / 3 * 2 - account.heldBytes(), limit - budget.usedBytes(MemoryShare.REQUESTS));
    }

    /// The share's other users cannot take the reserve.
    long freeWithReserveBytes() {
        long free = budget.limitBytes(MemoryShare.REQUESTS) - budget.usedBytes(MemoryShare.REQUESTS);
        return reserveBytes + Math.max(free, -account.heldBytes());
    }

    private long freeWithBothReservesBytes() {
        long free = freeWithReserveBytes();
        if (free > 0) return free + reserveBytes;
        long held = account.heldBytes();
        return ceilingBytes.updateAndGet(ceiling -> ceiling == NO_CEILING ? held + reserveBytes : ceiling) - held;
    }

    /// The calls grew, or shrank (negative).
    void add(long bytes) {
        if (ceilingBytes.get() != NO_CEILING && freeWithReserveBytes() > 0) ceilingBytes.set(NO_CEILING);
        account.reserve(bytes);
    }

    String reject() {
        return account.reject();
    }

    // ---- the bytes of admitted requests

    /// What one `MessageBudget` may hold: small and large requests each get a third of the memory for sends.
    long messageBytesPerLoop() {
        return budget.limitBytes(MemoryShare.REQUESTS) / 9 * 2 / loopCount;
    }

    /// A request was admitted, or has ended (negative).
    void addMessage(long bytes) {
        add(bytes);
        if (Math.abs(bytes) > GrpcConnection.WINDOW_BYTES) largeBytes.addAndGet(bytes);
    }

    /// One large request can exceed its loop's part, so the loops take turns. After false, the budget keeps its place
    /// until it is admitted or calls `leave`.
    synchronized boolean admitsFirst(MessageBudget asking, long bytes) {
        turns.add(asking);
        long large = largeBytes.get();
        boolean fits = large == 0 || large + bytes <= messageBytesPerLoop() * loopCount;
        return fits && turns.getFirst().equals(asking) && turns.remove(asking);
    }

    synchronized void leave(MessageBudget asking) {
        turns.remove(asking);
    }

    synchronized boolean hasWaiters() {
        return !turns.isEmpty();
    }
}
