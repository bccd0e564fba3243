// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.name.Names;
import io.trijet.shard.state.BrokerState;
import io.trijet.storage.index.QueueKey;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/// Finds which consumer groups consume which topics, as far as a shard's state knows: a group consumes a topic from its
/// first request for an offset or a pop, and always its retry topic. Pure.
public final class ConsumedTopics {
    private ConsumedTopics() {}

    public static SortedSet<String> groups(BrokerState state) {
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
        addTopics(state.offsetsOf(group), topics);
        addTopics(state.deliveriesOf(group), topics);
        topics.add(Names.retryTopic(group));
        topics.add(Names.deadLetterTopic(group));
        return topics;
    }

    /// Adds the topics of the queues, with one lookup for each topic.
    private static void addTopics(SortedMap<QueueKey, ?> queues, Set<String> topics) {
        for (var rest = queues.keySet().iterator(); rest.hasNext(); ) {
            var topic = rest.next().topic();
            topics.add(topic);
            rest = queues.tailMap(new QueueKey(topic + '\0', Integer.MIN_VALUE))
                    .keySet()
                    .iterator();
        }
    }

    /// Returns whether the group has asked this shard for an offset in the topic, or has one.
    public static boolean hasStarted(BrokerState state, String group, String topic) {
        return !QueueKey.ofTopic(state.offsetsOf(group), topic).isEmpty()
                || state.queueCountsAtStart(group, topic).isPresent();
    }

    /// Returns whether the topic holds the group's retries or dead letters.
    public static boolean isOwn(String group, String topic) {
        return Names.groupOf(topic).filter(group::equals).isPresent();
    }

    static DropReason reasonOfExpiry(String group, String topic) {
        return topic.equals(Names.deadLetterTopic(group)) ? DropReason.DEAD_LETTER_RETENTION : DropReason.RETENTION;
    }
}
