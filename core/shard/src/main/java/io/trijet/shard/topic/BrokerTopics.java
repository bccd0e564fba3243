// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.topic;

import io.trijet.cluster.config.AutoCreation;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.shard.state.Catalog;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The topics of one shard: those in the catalog, and the built-in topics of every broker (RocketMQ:
/// `TopicConfigManager`).
///
/// Owned by the shard's lane. A system topic that was changed is in the catalog, whose version takes precedence.
public final class BrokerTopics {
    private final NodeConfig config;
    private final String broker;
    private final Supplier<? extends Catalog> catalog;
    /// The cached built-in topics that only other shards have. The cache is rebuilt when the number of shards
    /// changes.
    private SortedMap<String, TopicConfig> ofOthers = Collections.emptySortedMap();

    private int brokerCount;
    /// The auto-creation settings for which `system` was built.
    private AutoCreation creation;
    private SortedMap<String, TopicConfig> system;

    private BrokerTopics(NodeConfig config, String broker, Supplier<? extends Catalog> catalog) {
        this.config = config;
        this.broker = broker;
        this.catalog = catalog;
        creation = config.settings().creation();
        system = system(creation);
    }

    /// Returns the topics of the shard named `broker`.
    public static BrokerTopics of(NodeConfig config, String broker, Supplier<? extends Catalog> catalog) {
        return new BrokerTopics(config, broker, catalog);
    }

    private SortedMap<String, TopicConfig> system(AutoCreation offered) {
        return Collections.unmodifiableSortedMap(
                SystemTopics.of(config.cluster(), broker, offered.topics(), offered.topicQueues()));
    }

    /// Returns the config for serving a topic on this shard, or null. Also finds other shards' built-in topics,
    /// because a client with a stale route may still use them here.
    public @Nullable TopicConfig find(String name) {
        var own = own(name);
        return own == null ? ofOthers().get(name) : own;
    }

    private SortedMap<String, TopicConfig> ofOthers() {
        var brokers = config.shards();
        if (brokers.size() != brokerCount) {
            brokerCount = brokers.size();
            ofOthers = SystemTopics.ofBrokers(brokers);
            ofOthers.keySet().removeAll(system.keySet());
        }
        return ofOthers;
    }

    /// Returns the topic as exposed to routes and tools, or null if the shard does not have it.
    public @Nullable TopicConfig own(String name) {
        var created = known().topicOn(broker, name);
        return created == null ? system().get(name) : created;
    }

    /// Returns whether the topic is built in, or reserved for the broker's internal use.
    public boolean isSystem(String name) {
        return system().containsKey(name) || ofOthers().containsKey(name) || Names.isSystemTopic(name);
    }

    /// Returns the system topics, by name.
    public SortedMap<String, TopicConfig> system() {
        var now = config.settings().creation();
        if (!now.equals(creation)) {
            system = system(now);
            creation = now;
        }
        return system;
    }

    /// Returns all topics of the shard, sorted by name.
    public Collection<TopicConfig> all() {
        var all = new TreeMap<>(system());
        for (var topic : known().of(broker).topics()) all.put(topic.name(), topic);
        return all.values();
    }

    /// Returns the number of topics in the catalog, across all shards.
    public int createdCount() {
        return known().topicCount();
    }

    /// Returns a version number that increases with each change of topics.
    public long version() {
        return known().topicsVersion();
    }

    private Catalog known() {
        return catalog.get();
    }
}
