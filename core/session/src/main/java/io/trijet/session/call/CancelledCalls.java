// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.grpc.wire.Code;

/// Counts the calls that have ended while the broker still has their requests, in the share `REQUESTS`. Owned by the
/// session lane.
///
/// The port counts a call only while its stream is open. A request that is forwarded or awaits its commit keeps the
/// whole call reachable, so a client that cancels and retries during a stall would otherwise fill the heap.
public final class CancelledCalls {
    /// The heap size of a call, excluding its request.
    private static final int CALL_BYTES = 1 << 10;
    /// The number of forms in which a request is kept: as received, as parsed, and as the broker's request.
    private static final int COPIES = 3;
    /// The size up to which a call is always admitted. The broker rejects these itself during a stall.
    private static final int SMALL_BYTES = 8 << 10;

    private final MemoryAccount memory;

    public CancelledCalls(MemoryBudget budget) {
        memory = budget.open(MemoryHolder.CANCELLED_CALLS);
    }

    /// Estimates the heap that a call with this request keeps. Returns 0 for a receive, which `Receiving` counts,
    /// and for calls that submit no requests. Thread-safe.
    public static long retainedBytes(Method method, byte[] request) {
        if (method == Method.RECEIVE_MESSAGE || method.isStream() || !method.isMessaging()) return 0;
        return CALL_BYTES + COPIES * (request.length + RequestParser.objectBytes(method, request));
    }

    /// Rejects the call as busy and returns false if there would be no room for its `bytes` after a cancellation.
    /// Otherwise arranges for them to be counted then.
    public boolean admit(Call call, long bytes) {
        if (bytes > SMALL_BYTES && !memory.admits(bytes)) {
            call.reject(Code.TOO_MANY_REQUESTS, memory.reject());
            return false;
        }
        if (bytes > 0) call.whenOver(() -> holdUntilSettled(call, bytes));
        return true;
    }

    private void holdUntilSettled(Call call, long bytes) {
        if (call.isSettled()) return;
        memory.reserve(bytes);
        call.whenSettled(() -> memory.release(bytes));
    }
}
