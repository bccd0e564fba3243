// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import io.netty.util.concurrent.EventExecutor;
import java.util.HashMap;
import java.util.Map;

/// Watches of the topics in which consumers of this node wait for messages. Owned by the timer's thread; `enter` may be
/// called from any.
final class TopicWatches {
    /// Consumer group, topic, user and machine: consumers that have all in common may see the same.
    record Key(String group, String topic, String user, String host) {
        private static Key of(RovingReceive receive) {
            var wish = receive.wish();
            var user = wish.caller().client().user();
            return new Key(
                    wish.group(), wish.topic(), user, wish.caller().remote().host());
        }
    }

    private final BrokerCalls broker;
    private final EventExecutor timer;
    private final Map<Key, TopicWatch> watches = new HashMap<>();

    TopicWatches(BrokerCalls broker, EventExecutor timer) {
        this.broker = broker;
        this.timer = timer;
    }

    /// Lets a receive wait that found nothing where it looked first.
    void enter(RovingReceive receive) {
        timer.execute(() -> {
            var key = Key.of(receive);
            watches.computeIfAbsent(key, _ -> new TopicWatch(broker, timer, watch -> watches.remove(key, watch)))
                    .enter(receive);
        });
    }
}
