// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.broker.pull.ConsumerLoads;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.SessionLane;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The receive of a simple consumer, which takes messages from whichever shard has some first. Owned by the session
/// lane.
///
/// It gets one response. Messages that arrive after that are released.
record MultiShardReceive(Receive receive, SessionLane lane, BrokerRequests broker, Deliverer deliverer) {
    /// The timeout for a pop from one shard, so that a leaderless shard does not block consumption from the others.
    private static final long POP_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /// How much longer a late pop may keep its receive open, because it may be waiting for the disk.
    private static final long LATE_POP_NANOS = ConsumerLoads.PATIENCE_NANOS;

    boolean isOver() {
        return receive.call().isOver();
    }

    /// Pops from the shard that the consumer requested. If it has no messages, passes this request to the `watch`
    /// callback, which waits for messages on all shards.
    void begin(Consumer<MultiShardReceive> watch) {
        pop(
                receive.broker(),
                isDone -> {
                    if (isDone || isOver()) return;
                    endAfterAtLeast(Math.min(LATE_POP_NANOS, receive.call().leftNanos()));
                    if (hasTimeLeft()) watch.accept(this);
                },
                () -> {
                    // Most receives wait longer than a late pop anyway, and need no second timer.
                    if (receive.endNanos() - lane.nanos() < LATE_POP_NANOS) endAfterAtLeast(0);
                });
    }

    private boolean hasTimeLeft() {
        return receive.leftMillis(lane.nanos()) > 0;
    }

    /// Schedules the empty response for the end of the polling time, but at least `nanos` from now.
    private void endAfterAtLeast(long nanos) {
        var end = receive.call()
                .after(Math.max(nanos, receive.endNanos() - lane.nanos()), () -> deliverer.answerNothing(receive));
        receive.call().whenOver(end::cancel);
    }

    /// Pops from one shard without long polling. Calls `whenPopped` once, with true if the result completes the
    /// receive.
    void pop(String brokerName, Consumer<Boolean> whenPopped) {
        pop(brokerName, whenPopped, () -> {});
    }

    /// Pops like the method above, and also runs `whenEmpty` after a result that leaves the receive open, however
    /// late.
    private void pop(String brokerName, Consumer<Boolean> whenPopped, Runnable whenEmpty) {
        boolean[] isLate = {false};
        var timeout = receive.call().after(POP_TIMEOUT_NANOS, () -> {
            isLate[0] = true;
            whenPopped.accept(false);
        });
        broker.send(receive.call(), brokerName, receive.pop(0), result -> {
            timeout.cancel();
            // A pop that has given up on the disk does not end a receive that can wait for the load.
            boolean mayRetry = isLate[0] && result.code() == ResponseCode.SYSTEM_BUSY && hasTimeLeft();
            // Only an error from the requested broker name is returned to the consumer.
            boolean isRejected = !Deliverer.isEmptyPop(result)
                    && !mayRetry
                    && !(result instanceof Result.Unknown)
                    && brokerName.equals(receive.broker());
            boolean isDone = result instanceof Result.Popped || isRejected;
            if (isDone) deliverer.answer(receive, brokerName, result);
            else whenEmpty.run();
            if (!isLate[0]) whenPopped.accept(isDone);
        });
    }
}
