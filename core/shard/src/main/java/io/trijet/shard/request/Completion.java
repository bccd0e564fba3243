// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.protocol.Response;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Write;
import io.trijet.shard.append.WriteResult;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Ends a request once the outcome of its write is known. The handler names the write and supplies the answer to a
/// success; `Write` decides whether it is one.
///
/// ```
/// machine.propose(change, new Completion(Write.ACK, exchange, () -> exchange.answer(Response.ok())));
/// ```
public record Completion(Write write, Exchange exchange, Runnable answer) implements AppendListener {
    @Override
    public void reported(AppendOutcome outcome) {
        switch (write.resultOf(outcome)) {
            case WriteResult.Succeeded _ -> exchange.guard(answer);
            case WriteResult.Uncommitted(var error) -> exchange.guard(() -> exchange.answer(error));
            case WriteResult.Unknown(var why) -> exchange.abandon(why);
        }
    }

    /// Returns a listener for an answer that also depends on an `earlier` write, as long as that `isPending`. If the
    /// outcome is no success for that write, the request gets `error`.
    public AppendListener after(Write earlier, BooleanSupplier isPending, Supplier<Response> error) {
        return outcome -> {
            if (earlier.resultOf(outcome) instanceof WriteResult.Uncommitted && isPending.getAsBoolean())
                exchange.guard(() -> exchange.answer(error.get()));
            else reported(outcome);
        };
    }
}
