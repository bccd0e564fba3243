// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.topic;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.Catalog;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The topics of all shards of the cluster. Owned by the first shard's lane.
public final class ClusterTopics {
    private final NodeConfig config;
    private final Supplier<? extends Catalog> catalog;
    private final SequencedMap<String, BrokerTopics> byBroker = new LinkedHashMap<>();

    public ClusterTopics(NodeConfig config, Supplier<? extends Catalog> catalog) {
        this.config = config;
        this.catalog = catalog;
    }

    private SequencedMap<String, BrokerTopics> byBroker() {
        var brokers = config.shards();
        for (var broker : brokers.subList(byBroker.size(), brokers.size()))
            byBroker.put(broker, BrokerTopics.of(config, broker, catalog));
        return byBroker;
    }

    /// Returns the topic's config on each shard that has it, ordered by shard number.
    public SequencedMap<String, TopicConfig> onEach(String topic) {
        var found = new LinkedHashMap<String, TopicConfig>();
        byBroker().forEach((broker, topics) -> {
            var own = topics.own(topic);
            if (own != null) found.put(broker, own);
        });
        return found;
    }

    /// Returns the topics of the shard in scope, or of all shards if several are in scope, sorted by name.
    public Collection<TopicConfig> all(BrokerScope scope) {
        return scope.names().size() == 1
                ? BrokerTopics.of(config, scope.names().getFirst(), catalog).all()
                : all();
    }

    /// Returns the topics of all shards, sorted by name. Each has the config of the first shard that has the topic.
    public Collection<TopicConfig> all() {
        var all = systemByName();
        for (var topic : catalog.get().whole().topics()) all.put(topic.name(), topic);
        return all.values();
    }

    /// Returns the built-in topics of all shards, sorted by name.
    public Collection<TopicConfig> system() {
        return systemByName().values();
    }

    private SortedMap<String, TopicConfig> systemByName() {
        var system = new TreeMap<String, TopicConfig>();
        for (var topics : byBroker().values()) system.putAll(topics.system());
        return system;
    }

    /// Returns the topics of one shard.
    public BrokerTopics of(String broker) {
        var topics = byBroker().get(broker);
        if (topics == null)
            throw new IllegalArgumentException(
                    "broker name " + broker + " does not exist; the broker names are " + byBroker.keySet());
        return topics;
    }
}
