// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Lane;
import io.trijet.environment.UntrustedStateError;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// Runs a step of a request so that an exception fails that request and not the node.
///
/// Replicated state changes only through appends to the log, so a step that throws before or after an append leaves the
/// state intact. Any other failure still stops the node: one in the middle of an append, an I/O error, and an `Error`
/// other than a failed assertion or a stack overflow.
public final class RequestGuard {
    /// The response to a request whose handler threw.
    public static final Response FAILED =
            Response.reject(ResponseCode.SYSTEM_ERROR, "internal error; see the broker's log");

    private final Lane lane;
    private final BooleanSupplier isInDoubt;

    /// Creates a guard for request processing on a shard's lane (single-threaded executor). `isInDoubt` tells whether a
    /// step that has thrown left an append unfinished.
    public RequestGuard(Lane lane, BooleanSupplier isInDoubt) {
        this.lane = lane;
        this.isInDoubt = isInDoubt;
    }

    /// Returns a thread-safe guard for request processing outside the shards. It need not watch for log appends,
    /// because those happen inside a shard, under that shard's own guard.
    public static RequestGuard outsideShards(Lane lane) {
        return new RequestGuard(lane, () -> false);
    }

    /// Returns an executor that runs a request's steps immediately on the caller's thread, and runs `whenFailed`
    /// after a step that throws.
    public Executor stepsOf(Object request, Runnable whenFailed) {
        return step -> {
            if (!run(request, step)) whenFailed.run();
        };
    }

    /// Runs a step. Returns false if it threw, in which case the caller must send the response. `request`
    /// identifies the request in the error log.
    public boolean run(Object request, Runnable step) {
        try {
            step.run();
            return true;
        } catch (UncheckedIOException diskFault) {
            throw diskFault;
        } catch (RuntimeException | AssertionError | StackOverflowError fault) {
            if (isInDoubt.getAsBoolean()) throw new UntrustedStateError(request.toString(), fault);
            lane.requestFailed(request.toString(), fault);
            return false;
        }
    }
}
