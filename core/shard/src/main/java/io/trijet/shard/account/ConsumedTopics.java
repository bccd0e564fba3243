// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.name.Names;
import io.trijet.shard.state.BrokerState;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Finds which consumer groups consume which topics, as far as a shard's state knows: a group consumes a topic from its
/// first request for an offset or a pop, and always its retry topic. Pure.
public final class ConsumedTopics {
    private ConsumedTopics() {}

    static SortedSet<String> groups(BrokerState state) {
        var groups = new TreeSet<>(state.groupsWithOffsets());
        groups.addAll(state.startedGroups());
        return groups;
    }

    /// Returns the groups that consume the topic, including the owner of a retry or dead-letter topic.
    public static SortedSet<String> groupsOf(BrokerState state, String topic) {
        var groups = state.groupsOf(topic);
        Names.groupOf(topic)
                .filter(owner -> !state.offsetsOf(owner).isEmpty()
                        || !state.startedTopics(owner).isEmpty())
                .ifPresent(groups::add);
        return groups;
    }

    /// Returns the topics that the group consumes, including its retry and dead-letter topics.
    public static SortedSet<String> of(BrokerState state, String group) {
        var topics = new TreeSet<>(state.startedTopics(group));
        for (var queue : state.offsetsOf(group).keySet()) topics.add(queue.topic());
        for (var queue : state.deliveriesOf(group).keySet()) topics.add(queue.topic());
        topics.add(Names.retryTopic(group));
        topics.add(Names.deadLetterTopic(group));
        return topics;
    }

    /// Returns whether the group has abandoned the topic: it is running, but its `subscriptions` omit the topic.
    public static boolean isAbandoned(String group, String topic, Set<String> subscriptions) {
        return !subscriptions.isEmpty() && !subscriptions.contains(topic) && !isOwn(group, topic);
    }

    static boolean isOwn(String group, String topic) {
        return Names.groupOf(topic).filter(group::equals).isPresent();
    }

    static DropReason reasonOfExpiry(String group, String topic) {
        return topic.equals(Names.deadLetterTopic(group)) ? DropReason.DEAD_LETTER_RETENTION : DropReason.RETENTION;
    }
}
