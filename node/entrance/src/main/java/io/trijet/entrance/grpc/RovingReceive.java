// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import io.trijet.entrance.grpc.Receiving.Received;
import io.trijet.entrance.grpc.Receiving.Wish;
import io.trijet.protocol.Frame;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Receive of a simple consumer, which takes messages from the first broker name that has some. Any thread.
///
/// It is answered once. Messages that come after that are given back.
final class RovingReceive {
    /// A broker name that has no leader does not keep the consumer from the others.
    private static final long PATIENCE_MILLIS = 500;

    private final Wish wish;
    private final Receiving receiving;
    private final TopicWatches watches;
    private final EventExecutor timer;
    private final Consumer<Received> reply;
    private final AtomicBoolean isOver = new AtomicBoolean();

    RovingReceive(Wish wish, Receiving receiving, TopicWatches watches, EventExecutor timer, Consumer<Received> reply) {
        this.wish = wish;
        this.receiving = receiving;
        this.watches = watches;
        this.timer = timer;
        this.reply = reply;
    }

    Wish wish() {
        return wish;
    }

    boolean isOver() {
        return isOver.get() || wish.caller().isGone();
    }

    /// Looks where the consumer wants to first, and elsewhere only if there is nothing.
    void begin() {
        look(wish.broker(), isFound -> {
            if (isFound) return;
            var _ = timer.schedule(this::giveUp, wish.leftNanos(), TimeUnit.NANOSECONDS);
            if (wish.leftNanos() > 0) watches.enter(this);
        });
    }

    private void giveUp() {
        if (!isOver.getAndSet(true)) reply.accept(Receiving.nothing());
    }

    /// Takes what the broker name has. Tells once whether the consumer needs no more.
    void look(String brokerName, Consumer<Boolean> whenLooked) {
        var isTold = new AtomicBoolean();
        Consumer<Boolean> once = isFound -> {
            if (!isTold.getAndSet(true)) whenLooked.accept(isFound);
        };
        var patience = timer.schedule(() -> once.accept(false), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        receiving.pop(wish, brokerName, 0, answer -> {
            patience.cancel(false);
            once.accept(take(brokerName, answer));
        });
    }

    /// What another broker name refuses is no answer to the consumer.
    private boolean take(String brokerName, Optional<Frame> answer) {
        boolean isAnswer = Receiving.hasMessages(answer)
                || (answer.isPresent() && !Receiving.isNothing(answer) && brokerName.equals(wish.broker()));
        if (!isAnswer) return false;
        if (!isOver.getAndSet(true)) reply.accept(receiving.received(wish, brokerName, answer));
        else if (Receiving.hasMessages(answer)) receiving.giveBack(wish, brokerName, answer.orElseThrow());
        return true;
    }
}
