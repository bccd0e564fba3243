// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;

/// Memory for requests in progress, shared by the connections of one event loop. Owned by that loop.
///
/// A request that does not fit waits. Connections take turns, and none holds more than half, so that one slow client
/// does not block the others. A single request always fits, once it is this loop's turn in the `CallMemory`.
final class MessageBudget {
    private final long configuredBytes;
    private final CallMemory memory;
    private final Executor soon;
    /// The connections that have requests waiting for memory, in round-robin order.
    private final SequencedSet<Share> waiting = new LinkedHashSet<>();
    private long usedBytes;
    private boolean isRetryDue;

    /// Creates a memory budget with nothing in use. `soon` runs a task on the event loop after a short delay.
    MessageBudget(long configuredBytes, CallMemory memory, Executor soon) {
        this.configuredBytes = configuredBytes;
        this.memory = memory;
        this.soon = soon;
    }

    /// Creates the object that tracks a new connection's use of this memory budget.
    Share share() {
        return new Share();
    }

    boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    private long maxBytes() {
        return Math.min(configuredBytes, memory.messageBytesPerLoop());
    }

    private boolean fits(long bytes) {
        if (usedBytes > 0) return usedBytes + bytes <= maxBytes() && bytes <= memory.freeWithReserveBytes();
        if (bytes <= GrpcConnection.WINDOW_BYTES || memory.admitsFirst(this, bytes)) return true;
        if (!isRetryDue) soon.execute(this::retry);
        isRetryDue = true;
        return false;
    }

    /// Tries again to grant memory to the waiting requests. Runs on a timer, because this event loop is not
    /// notified when another loop releases memory.
    private void retry() {
        isRetryDue = false;
        grantWaiting();
        if (!isRetryDue) memory.leave(this);
    }

    private void grantWaiting() {
        while (!waiting.isEmpty()) {
            var next = waiting.stream()
                    .filter(share -> share.fits(share.claims.getFirst().bytes))
                    .findFirst();
            if (next.isEmpty() || !fits(next.get().claims.getFirst().bytes)) return;
            var share = next.get();
            var claim = share.claims.removeFirst();
            waiting.remove(share);
            if (!share.claims.isEmpty()) waiting.add(share);
            claim.grant();
            claim.whenGranted.run();
        }
    }

    /// One connection's granted memory and waiting claims.
    final class Share {
        private final SequencedSet<Claim> claims = new LinkedHashSet<>();
        private long heldBytes;

        /// Claims memory for a request. If the claim is queued, `whenGranted` runs when it is granted, and must
        /// not call back into the budget.
        Claim claim(long bytes, Runnable whenGranted) {
            var claim = new Claim(this, bytes, whenGranted);
            if (waiting.isEmpty() && fits(bytes) && MessageBudget.this.fits(bytes)) {
                claim.grant();
            } else {
                claims.add(claim);
                waiting.add(this);
                grantWaiting();
            }
            return claim;
        }

        private boolean fits(long bytes) {
            return heldBytes == 0 || heldBytes + bytes <= maxBytes() / 2;
        }
    }

    /// One request's memory reservation, either granted or still waiting.
    final class Claim {
        private final Share share;
        private final long bytes;
        private final Runnable whenGranted;
        private boolean isGranted;
        private boolean isCharged;

        private Claim(Share share, long bytes, Runnable whenGranted) {
            this.share = share;
            this.bytes = bytes;
            this.whenGranted = whenGranted;
        }

        boolean isGranted() {
            return isGranted;
        }

        private void grant() {
            isGranted = true;
            share.heldBytes += bytes;
            usedBytes += bytes;
            isCharged = true;
            memory.add(bytes);
            memory.countMessage(bytes);
        }

        /// Ends the charge to the memory budget. The claim keeps its room here until it is released. Idempotent.
        void endCharge() {
            if (isCharged) memory.add(-bytes);
            isCharged = false;
        }

        /// Releases the memory, or withdraws the claim if it is still waiting. Idempotent.
        void release() {
            if (isGranted) {
                isGranted = false;
                share.heldBytes -= bytes;
                usedBytes -= bytes;
                endCharge();
                memory.countMessage(-bytes);
            } else if (share.claims.remove(this) && share.claims.isEmpty()) {
                waiting.remove(share);
            }
            grantWaiting();
        }
    }
}
