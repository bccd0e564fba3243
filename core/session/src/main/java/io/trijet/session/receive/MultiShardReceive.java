// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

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

    boolean isOver() {
        return receive.call().isOver();
    }

    /// Pops from the shard that the consumer requested. If it has no messages, passes this request to the `watch`
    /// callback, which waits for messages on all shards.
    void begin(Consumer<MultiShardReceive> watch) {
        pop(receive.broker(), isDone -> {
            if (isDone || isOver()) return;
            var end = receive.call().after(receive.endNanos() - lane.nanos(), () -> deliverer.answerNothing(receive));
            receive.call().whenOver(end::cancel);
            if (receive.leftMillis(lane.nanos()) > 0) watch.accept(this);
        });
    }

    /// Pops from one shard without long polling. Calls `whenPopped` once, with true if the result completes the
    /// receive.
    void pop(String brokerName, Consumer<Boolean> whenPopped) {
        boolean[] isLate = {false};
        var timeout = receive.call().after(POP_TIMEOUT_NANOS, () -> {
            isLate[0] = true;
            whenPopped.accept(false);
        });
        broker.send(receive.call(), brokerName, receive.pop(0), result -> {
            timeout.cancel();
            // Only an error from the requested broker name is returned to the consumer.
            boolean isRejected = !Deliverer.isEmptyPop(result)
                    && !(result instanceof Result.Unknown)
                    && brokerName.equals(receive.broker());
            boolean isDone = result instanceof Result.Popped || isRejected;
            if (isDone) deliverer.answer(receive, brokerName, result);
            if (!isLate[0]) whenPopped.accept(isDone);
        });
    }
}
