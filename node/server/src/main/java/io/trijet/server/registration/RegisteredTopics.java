// SPDX-License-Identifier: Apache-2.0
package io.trijet.server.registration;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.topic.BrokerTopics;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;

/// The topics of one broker name, as a name server should route them.
///
/// A closed broker name offers nothing to producers. A name server keeps topics that are no longer reported, so a
/// deleted topic is still registered, with no permissions. Owned by one thread.
final class RegisteredTopics {
    /// The maximum number of earlier deletions that are repeated. A name server that has received one remembers it.
    static final int MAX_REPEATED_DELETIONS = 10_000;

    private final BrokerTopics topics;
    private final SequencedMap<String, TopicConfig> deleted = new LinkedHashMap<>();
    private Catalog catalog;
    private boolean isClosed;
    private List<TopicConfig> known = List.of();

    /// Creates the topic list from the initial catalog.
    RegisteredTopics(NodeConfig config, String broker, Catalog first) {
        catalog = first;
        topics = BrokerTopics.of(config, broker, () -> catalog);
        known = list();
    }

    /// Returns the topics to register. Returns the same list instance as long as nothing has changed.
    List<TopicConfig> of(Catalog now, boolean closed) {
        if (closed == isClosed && now.hasVersionsOf(catalog)) return known;
        catalog = now;
        isClosed = closed;
        known = list();
        return known;
    }

    private List<TopicConfig> list() {
        Collection<TopicConfig> all = topics.all();
        updateDeleted(deleted, known, all);
        var list = new TreeMap<>(deleted);
        for (var topic : all)
            list.put(topic.name(), isClosed ? with(topic.permission() & ~Permission.WRITE, topic) : topic);
        return List.copyOf(list.values());
    }

    /// Adds to `deleted` the topics that were registered `before` and do not exist `now`. Forgets the oldest
    /// deletions, but none that is new.
    static void updateDeleted(
            SequencedMap<String, TopicConfig> deleted, Collection<TopicConfig> before, Collection<TopicConfig> now) {
        int surplusCount = deleted.size() - MAX_REPEATED_DELETIONS;
        for (var topic : before) deleted.putIfAbsent(topic.name(), with(0, topic));
        for (int i = 0; i < surplusCount; i++) deleted.pollFirstEntry();
        for (var topic : now) deleted.remove(topic.name());
    }

    private static TopicConfig with(int permission, TopicConfig topic) {
        return new TopicConfig(
                topic.name(),
                topic.readQueues(),
                topic.writeQueues(),
                permission,
                topic.sysFlag(),
                topic.ordered(),
                topic.attributes());
    }
}
