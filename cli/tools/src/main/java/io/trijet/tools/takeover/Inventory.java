// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.takeover;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.body.ClientConnection;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserInfo;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The inventory of a running cluster: its resources and their clients.
record Inventory(
        List<BrokerInventory> brokers,
        List<ConsumerInventory> consumers,
        SortedMap<String, List<ClientConnection>> producers,
        List<UserInfo> users,
        List<Acl> acls) {
    Inventory {
        brokers = List.copyOf(brokers);
        consumers = List.copyOf(consumers);
        producers = Collections.unmodifiableSortedMap(new TreeMap<>(producers));
        users = List.copyOf(users);
        acls = List.copyOf(acls);
    }

    /// Returns all topics by name, each with the config from the broker that has the most write queues for it.
    SortedMap<String, TopicConfig> topics() {
        var topics = new TreeMap<String, TopicConfig>();
        for (var broker : brokers)
            broker.topics().forEach((name, topic) -> topics.merge(name, topic, Inventory::larger));
        return topics;
    }

    private static TopicConfig larger(TopicConfig one, TopicConfig other) {
        return other.writeQueues() > one.writeQueues() ? other : one;
    }

    /// Returns the topics to which connected broadcasting consumers subscribe.
    Set<String> broadcastTopics() {
        return consumers.stream()
                .filter(ConsumerInventory::broadcasts)
                .flatMap(consumer -> consumer.topics().stream())
                .collect(Collectors.toSet());
    }

    /// Returns the topics that are configured as ordered, or that a connected consumer reads in order.
    SortedSet<String> orderedTopics() {
        var ordered = new TreeSet<String>();
        topics().forEach((name, topic) -> {
            if (topic.isFifo()) ordered.add(name);
        });
        for (var consumer : consumers) if (consumer.isOrderly()) ordered.addAll(consumer.topics());
        ordered.retainAll(topics().keySet());
        return ordered;
    }
}
