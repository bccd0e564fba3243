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
    /// Topics that only other broker names have by themselves, and for how many broker names that was found.
    private SortedMap<String, TopicConfig> ofOthers = Collections.emptySortedMap();

    private int brokerCount;
    /// What `system` was made for.
    private AutoCreation creation;
    private SortedMap<String, TopicConfig> system;

    private BrokerTopics(NodeConfig config, String broker, Supplier<? extends Catalog> catalog) {
        this.config = config;
        this.broker = broker;
        this.catalog = catalog;
        creation = config.settings().creation();
        system = system(creation);
    }

    /// Those of the broker name `broker`.
    public static BrokerTopics of(NodeConfig config, String broker, Supplier<? extends Catalog> catalog) {
        return new BrokerTopics(config, broker, () -> catalog.get().of(broker));
    }

    private SortedMap<String, TopicConfig> system(AutoCreation offered) {
        return Collections.unmodifiableSortedMap(
                SystemTopics.of(config.cluster(), broker, offered.topics(), offered.topicQueues()));
    }

    /// The topic whose queues are used here. Also one that belongs to another broker name: a client whose route
    /// is old may still use it here.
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

    /// The topic as exposed to routes and tools; null if the shard does not have it.
    public @Nullable TopicConfig own(String name) {
        var created = known().topic(name);
        return created == null ? system().get(name) : created;
    }

    /// True for a topic that a broker has by itself, or keeps for itself.
    public boolean isSystem(String name) {
        return system().containsKey(name) || ofOthers().containsKey(name) || Names.isSystemTopic(name);
    }

    /// The system topics, by name.
    public SortedMap<String, TopicConfig> system() {
        var now = config.settings().creation();
        if (!now.equals(creation)) {
            system = system(now);
            creation = now;
        }
        return system;
    }

    /// Every topic of the broker name, by name.
    public Collection<TopicConfig> all() {
        var all = new TreeMap<>(system());
        for (var topic : known().topics()) all.put(topic.name(), topic);
        return all.values();
    }

    /// Topics that somebody created, on any broker name.
    public int createdCount() {
        return known().topicCount();
    }

    /// Counts the changes of topics.
    public long version() {
        return known().topicsVersion();
    }

    private Catalog known() {
        return catalog.get();
    }
}
