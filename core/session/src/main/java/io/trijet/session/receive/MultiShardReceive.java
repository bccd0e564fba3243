// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.broker.pull.ConsumerLoads;
import io.trijet.environment.NodeId;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.SessionLane;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The receive of a simple consumer, which takes messages from whichever shard has some first. Owned by the session
/// lane.
///
/// It gets one response. Messages that arrive after that are released.
final class MultiShardReceive {
    /// The timeout for a pop from one shard, so that a leaderless shard does not block consumption from the others.
    private static final long POP_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /// How much longer a late pop may keep its receive open, because it may be waiting for the disk.
    private static final long LATE_POP_NANOS = ConsumerLoads.PATIENCE_NANOS;

    /// The destination of a pop. It includes the leader, because a former leader may never respond.
    private record Target(String brokerName, Optional<NodeId> leader) {}

    private final Receive receive;
    private final SessionLane lane;
    private final BrokerRequests broker;
    private final Deliverer deliverer;
    /// The latest listener of each pop in flight.
    private final Map<Target, Consumer<Boolean>> inFlight = HashMap.newHashMap(1);

    MultiShardReceive(Receive receive, SessionLane lane, BrokerRequests broker, Deliverer deliverer) {
        this.receive = receive;
        this.lane = lane;
        this.broker = broker;
        this.deliverer = deliverer;
    }

    Receive receive() {
        return receive;
    }

    boolean isOver() {
        return receive.call().isOver();
    }

    /// Pops from the shard that the consumer requested. If it has no messages, passes this request to the `watch`
    /// callback, which waits for messages on all shards.
    void begin(Consumer<MultiShardReceive> watch) {
        pop(receive.broker(), isDone -> {
            if (isDone || isOver()) return;
            boolean mayBeLoading =
                    !inFlight.isEmpty() && broker.leaderOf(receive.broker()).isPresent();
            endAfterAtLeast(
                    mayBeLoading ? Math.min(LATE_POP_NANOS, receive.call().leftNanos()) : 0);
            if (hasTimeLeft()) watch.accept(this);
        });
    }

    /// Ends the receive as soon as no pop is in flight.
    void hurry() {
        receive.call().hurry();
        endIfHurried();
    }

    private void endIfHurried() {
        if (receive.call().isHurried() && inFlight.isEmpty()) deliverer.answerNothing(receive);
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
    ///
    /// If an earlier pop is still in flight, waits for that one instead. In an ordered group, a second pop would
    /// get the same messages, and release them while the consumer processes them.
    void pop(String brokerName, Consumer<Boolean> whenPopped) {
        boolean[] isLate = {false};
        var timeout = receive.call().after(POP_TIMEOUT_NANOS, () -> {
            isLate[0] = true;
            whenPopped.accept(false);
        });
        var target = new Target(brokerName, broker.leaderOf(brokerName));
        var earlier = inFlight.put(target, isDone -> {
            timeout.cancel();
            if (!isLate[0]) whenPopped.accept(isDone);
        });
        if (earlier == null)
            broker.send(receive.call(), brokerName, receive.pop(0), result -> onResult(target, result, isLate[0]));
    }

    private void onResult(Target target, Result result, boolean isLate) {
        boolean isRequested = target.brokerName.equals(receive.broker());
        // A pop that has given up on the disk does not end a receive that can wait for the load.
        boolean mayRetry = isLate && result.code() == ResponseCode.SYSTEM_BUSY && hasTimeLeft();
        // Only an error from the requested broker name is returned to the consumer.
        boolean isRejected =
                isRequested && !mayRetry && !Deliverer.isEmptyPop(result) && !(result instanceof Result.Unknown);
        boolean isDone = result instanceof Result.Popped || isRejected;
        boolean mayBeExtended = isLate && isRequested && receive.endNanos() - lane.nanos() < LATE_POP_NANOS;
        if (isDone) deliverer.answer(receive, target.brokerName, result);
        else if (mayBeExtended) endAfterAtLeast(0);
        Objects.requireNonNull(inFlight.remove(target)).accept(isDone);
        endIfHurried();
    }
}
