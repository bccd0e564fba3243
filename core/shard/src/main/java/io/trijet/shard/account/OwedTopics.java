// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.Departure;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The rule that decides which of its topics a consumer group is owed. Metrics, queries and the counts of dropped
/// messages all read it. Thread-safe; `decide` is pure.
///
/// A group is owed a topic unless something shows that it will not consume it. Having no members shows nothing.
public record OwedTopics(Function<String, Presence> presences) {
    /// The rule for groups that all exist and have no members.
    public static final OwedTopics ALL_STOPPED = new OwedTopics(_ -> new Presence(true, false, Set.of(), true));

    /// What a node knows of a group now. `subscriptions` has the topics of all its members. `storesDepartures` is false
    /// until the feature level allows a `Departure` to be logged.
    public record Presence(
            boolean exists, boolean isBroadcasting, Set<String> subscriptions, boolean storesDepartures) {}

    /// The relation of a group to one topic.
    public enum Standing {
        OWED,
        /// No member subscribes to the topic, but that may be a moment in a deployment or a restart, or a consumer may
        /// read it without a subscription. The lag is reported; what expires is counted later, if at all.
        UNSUBSCRIBED,
        LEFT,
        /// The members store their own offsets.
        BROADCAST,
        GROUP_DELETED;

        public boolean hasLag() {
            return this == OWED || this == UNSUBSCRIBED;
        }

        public boolean countsExpiry() {
            return this == OWED;
        }
    }

    public Standing standing(BrokerState state, String group, String topic) {
        return decide(
                group, topic, presences.apply(group), state.departuresOf(group).get(topic));
    }

    public boolean hasLag(BrokerState state, String group, String topic) {
        return standing(state, group, topic).hasLag();
    }

    static Standing decide(String group, String topic, Presence presence, @Nullable Departure departure) {
        if (departure != null && !presence.exists) return Standing.GROUP_DELETED;
        if (presence.isBroadcasting) return Standing.BROADCAST;
        boolean isRunning = !presence.subscriptions.isEmpty();
        if (presence.subscriptions.contains(topic) || (isRunning && ConsumedTopics.isOwn(group, topic)))
            return Standing.OWED;
        if (departure == Departure.UNSUBSCRIBED) return Standing.LEFT;
        if (!isRunning) return Standing.OWED;
        return presence.storesDepartures ? Standing.UNSUBSCRIBED : Standing.LEFT;
    }
}
