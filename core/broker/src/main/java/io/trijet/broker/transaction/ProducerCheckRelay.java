// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.environment.Lane;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Passes half messages that need a check-back from the lanes of all shards to the first shard's lane, which tracks the
/// clients. Thread-safe.
public final class ProducerCheckRelay {
    private final Lane lane;
    private volatile Consumer<StoredMessage> listener = _ -> {};
    private volatile Predicate<StoredMessage> isAnswerable = _ -> false;

    public ProducerCheckRelay(Lane lane) {
        this.lane = lane;
    }

    /// One listener, on the lane.
    public void listen(Consumer<StoredMessage> newListener) {
        listener = newListener;
    }

    /// Publishes the thread-safe test that `hasProducer` applies.
    public void connected(Predicate<StoredMessage> test) {
        isAnswerable = test;
    }

    /// Whether a producer that can and may answer for the half message was connected a moment ago.
    boolean hasProducer(StoredMessage half) {
        return isAnswerable.test(half);
    }

    public static String groupOf(StoredMessage half) {
        return half.properties().get(PropertyNames.PRODUCER_GROUP).orElse("");
    }

    /// The message's bytes are the callee's.
    void ask(StoredMessage half) {
        lane.post(() -> listener.accept(half));
    }
}
