// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.environment.Lane;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import java.util.Set;
import java.util.function.Consumer;

/// Passes half messages that need a check-back from the lanes of all shards to the first shard's lane, which tracks the
/// clients. Thread-safe.
public final class ProducerCheckRelay {
    private final Lane lane;
    private volatile Consumer<StoredMessage> listener = _ -> {};
    private volatile Set<String> connectedGroups = Set.of();
    private volatile Set<String> connectedIds = Set.of();

    public ProducerCheckRelay(Lane lane) {
        this.lane = lane;
    }

    /// One listener, on the lane.
    public void listen(Consumer<StoredMessage> newListener) {
        listener = newListener;
    }

    /// Publishes the producer groups that have a member at any node, and the client ids of those members. The sets are
    /// not changed afterwards.
    public void connected(Set<String> groups, Set<String> ids) {
        connectedGroups = groups;
        connectedIds = ids;
    }

    /// Whether a producer that can answer for the half message was connected a moment ago. For a version 5 client that
    /// is only known of its sender: its group is all producers of its topic, and the others may have no checker.
    boolean hasProducer(StoredMessage half) {
        var sender = half.properties().get(PropertyNames.SENDER);
        return connectedGroups.contains(groupOf(half)) && (sender.isEmpty() || connectedIds.contains(sender.get()));
    }

    public static String groupOf(StoredMessage half) {
        return half.properties().get(PropertyNames.PRODUCER_GROUP).orElse("");
    }

    /// The message's bytes are the callee's.
    void ask(StoredMessage half) {
        lane.post(() -> listener.accept(half));
    }
}
