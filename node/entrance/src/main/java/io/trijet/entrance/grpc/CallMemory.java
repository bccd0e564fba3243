// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.session.call.Method;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;

/// Accounts for the heap of the gRPC calls in flight on all event loops, in the memory share `REQUESTS`. Thread-safe.
///
/// The service charges the same account from the decoding of a call until its last step has run, so calls that were
/// cancelled count here for as long as they take memory.
///
/// Sends and receives may use at most two thirds of the share, so that the broker has memory to serve them. Other
/// calls, such as acknowledgements, and the calls of a connection that holds little memory, may use the whole share and
/// a small reserve. In both cases a connection's calls are rejected once it holds more than is still free, so there is
/// always room for the next connection.
///
/// The share's other users can exceed it by more than that reserve. The calls that consumers need to make progress
/// therefore have a second reserve, on top of what all calls held when the first ran out.
final class CallMemory {
    /// The memory usage up to which a connection counts as lightly loaded. It is enough for a few ordinary calls.
    private static final int LIGHT_BYTES = 8 << 10;

    private static final long NO_CEILING = -1;

    private final MemoryBudget budget;
    private final MemoryAccount account;
    private final int loopCount;
    private final long reserveBytes;
    private final AtomicLong largeBytes = new AtomicLong();
    /// An emergency memory limit that lets consumers make progress when request memory is exhausted. When that
    /// happens, it is set to the current usage of all gRPC calls plus a small reserve. At other times it is
    /// `NO_CEILING`.
    private final AtomicLong ceilingBytes = new AtomicLong(NO_CEILING);

    /// The queue of event loops that are waiting for memory to read a large request. Each loop is represented by
    /// its memory budget. Guarded by `this`.
    private final SequencedSet<MessageBudget> turns = new LinkedHashSet<>();

    CallMemory(MemoryBudget budget, int loopCount) {
        this.budget = budget;
        this.loopCount = loopCount;
        account = budget.open(MemoryHolder.GRPC_CALLS);
        reserveBytes = account.minimumBytes() / 2;
    }

    /// Returns whether a call of this method may proceed on a connection whose other calls hold `connectionBytes`.
    boolean admits(Method method, long connectionBytes) {
        boolean isBulk = method == Method.SEND_MESSAGE || method == Method.RECEIVE_MESSAGE;
        if (isBulk && connectionBytes > LIGHT_BYTES) return connectionBytes < freeBytes();
        boolean isNewWork = method == Method.SEND_MESSAGE || method == Method.WATCH || method.isStream();
        return connectionBytes < (isNewWork ? freeWithReserveBytes() : freeWithBothReservesBytes());
    }

    /// Returns whether all gRPC calls together exceed their memory limit and reserves, and this connection uses
    /// more than `LIGHT_BYTES`. The limit can be exceeded because even a rejected call holds memory until its
    /// client reads the error.
    boolean isOverdrawnBy(long connectionBytes) {
        return connectionBytes > LIGHT_BYTES && freeWithBothReservesBytes() < 0;
    }

    /// Returns the memory that is available for sends and receives.
    private long freeBytes() {
        long limit = budget.limitBytes(MemoryShare.REQUESTS);
        return Math.min(limit / 3 * 2 - account.heldBytes(), limit - budget.usedBytes(MemoryShare.REQUESTS));
    }

    /// Returns the free request memory plus a small reserve that only gRPC calls may use.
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

    /// Adjusts the memory held by calls; `bytes` is negative for a release.
    void add(long bytes) {
        if (ceilingBytes.get() != NO_CEILING && freeWithReserveBytes() > 0) ceilingBytes.set(NO_CEILING);
        account.reserve(bytes);
    }

    String reject() {
        return account.reject();
    }

    // ---- memory of request bodies

    /// Returns how much memory one event loop may use for the bodies of small requests; large requests get the same
    /// amount again. It is a third of the memory for sends, divided by the number of loops.
    long messageBytesPerLoop() {
        return budget.limitBytes(MemoryShare.REQUESTS) / 9 * 2 / loopCount;
    }

    /// Records the room granted to a request body; `bytes` is negative for a release.
    void countMessage(long bytes) {
        if (Math.abs(bytes) > GrpcConnection.WINDOW_BYTES) largeBytes.addAndGet(bytes);
    }

    /// Returns whether an event loop that has no large request in progress may start reading one. A single request
    /// can exceed a loop's part of the memory, so the loops queue here and take turns. If the result is false, the
    /// caller keeps its place in the queue, and must either retry or call `leave`.
    synchronized boolean admitsFirst(MessageBudget requester, long bytes) {
        turns.add(requester);
        long large = largeBytes.get();
        boolean fits = large == 0 || large + bytes <= messageBytesPerLoop() * loopCount;
        return fits && turns.getFirst().equals(requester) && turns.remove(requester);
    }

    synchronized void leave(MessageBudget requester) {
        turns.remove(requester);
    }

    synchronized boolean hasWaiters() {
        return !turns.isEmpty();
    }
}
