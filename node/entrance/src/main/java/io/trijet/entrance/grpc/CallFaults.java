// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.grpc.Context;
import io.trijet.grpc.wire.Code;
import java.util.function.Consumer;

/// Runs code of the gRPC port so that an exception fails the call that it works for, and nothing else. Any thread.
///
/// That code owns no replicated state. A fault inside the broker never arrives here: the broker's lane catches it.
final class CallFaults {
    private final Consumer<Throwable> whenCaught;

    /// `whenCaught` counts and logs.
    CallFaults(Consumer<Throwable> whenCaught) {
        this.whenCaught = whenCaught;
    }

    void run(Context context, Runnable work) {
        try {
            context.run(work);
        } catch (RuntimeException | AssertionError | StackOverflowError fault) {
            whenCaught.accept(fault);
            var call = GuardedCall.in(context);
            if (call != null) call.reject(Code.INTERNAL_SERVER_ERROR, "internal error; see the node's log");
        }
    }
}
