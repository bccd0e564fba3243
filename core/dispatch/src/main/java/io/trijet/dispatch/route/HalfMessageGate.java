// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.route;

import io.trijet.environment.Lane;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageSysFlag;
import io.trijet.shard.request.ArrivedRequest;
import java.util.OptionalLong;

/// Lets the transactions that clients began through this node finish before the node shuts down. Thread-safe.
///
/// A producer sends its commit one-way to the address that took the half message, and never repeats it. So a node that
/// shuts down first rejects half messages, which producers retry elsewhere, and serves everything else until the last
/// one that it admitted is `GRACE_NANOS` old. A node without transactions does not wait.
final class HalfMessageGate {
    private static final long GRACE_NANOS = 1_000_000_000L;

    private volatile OptionalLong lastAdmittedNanos = OptionalLong.empty();
    private volatile boolean isClosed;

    /// Returns whether the request may proceed. Once shutdown has begun, half messages are rejected here.
    boolean admit(ArrivedRequest request) {
        boolean isHalf = request.content() instanceof Request.Send send
                && (send.sysFlag() & MessageSysFlag.TRANSACTION_MASK) == MessageSysFlag.TRANSACTION_PREPARED;
        if (!isHalf) return true;
        // Written before the second check: either `close` sees this time, or the check sees that it has closed.
        if (!isClosed) lastAdmittedNanos = OptionalLong.of(request.arrivedNanos());
        if (isClosed) {
            request.reject(
                    ResponseCode.SERVICE_NOT_AVAILABLE,
                    "the node is shutting down and accepts no new transactions; send the message to another broker");
            return false;
        }
        return true;
    }

    /// Stops accepting half messages, and runs the callback on the lane once open transactions have had
    /// `GRACE_NANOS` to finish. Runs it immediately if this node never accepted a half message.
    void close(Lane lane, Runnable then) {
        isClosed = true;
        var last = lastAdmittedNanos;
        if (last.isEmpty()) then.run();
        else lane.post(() -> lane.at(last.getAsLong() + GRACE_NANOS, then));
    }
}
