// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Lane;
import io.trijet.environment.UntrustedStateError;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import java.io.UncheckedIOException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/// Runs a step of a request so that an exception fails that request and not the node.
///
/// Replicated state changes only through appends to the log, so a step that throws before it has begun an append leaves
/// the state intact. Any other failure still stops the node: one during or after an append, an I/O error, and an
/// `Error` other than a failed assertion or a stack overflow.
public final class RequestGuard {
    /// The answer to a request that failed.
    public static final Response FAILED =
            Response.reject(ResponseCode.SYSTEM_ERROR, "internal error; see the broker's log");

    private final Lane lane;
    private final LongSupplier appendCount;

    /// For the steps on a shard's lane. `appendCount` counts the appends that the shard has begun.
    public RequestGuard(Lane lane, LongSupplier appendCount) {
        this.lane = lane;
        this.appendCount = appendCount;
    }

    /// For steps that append only through a shard, which has a guard of its own. Any thread.
    public static RequestGuard outsideShards(Lane lane) {
        return new RequestGuard(lane, () -> 0);
    }

    /// Runs the steps of one request at once, on the caller's thread, and `whenFailed` after a step that threw.
    public Executor stepsOf(Object request, Runnable whenFailed) {
        return step -> {
            if (!run(request, step)) whenFailed.run();
        };
    }

    /// False if the step threw: then the caller answers the request. `request` names it in the log.
    public boolean run(Object request, Runnable step) {
        long before = appendCount.getAsLong();
        try {
            step.run();
            return true;
        } catch (UncheckedIOException diskFault) {
            throw diskFault;
        } catch (RuntimeException | AssertionError | StackOverflowError fault) {
            if (appendCount.getAsLong() != before) throw new UntrustedStateError(request.toString(), fault);
            lane.requestFailed(request.toString(), fault);
            return false;
        }
    }
}
