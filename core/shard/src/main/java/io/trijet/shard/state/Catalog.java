// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The topics, subscription groups, users and settings of the cluster, and where each group starts in its topics. The
/// first shard's log holds them, and all shards share them.
///
/// It can be viewed for one shard (`of`), or as a whole, which includes everything that any shard has. Immutable and
/// thread-safe; a changed catalog shares everything unchanged. The versions count the changes; tools read them as data
/// versions.
public record Catalog(
        ConfigTable<TopicConfig> topicTable,
        ConfigTable<GroupConfig> groupTable,
        AccessTable access,
        SettingsTable settings,
        StartTable starts,
        String broker) {
    private static final String WHOLE = "";
    static final Catalog EMPTY = new Catalog(
            ConfigTable.empty(), ConfigTable.empty(), AccessTable.EMPTY, SettingsTable.EMPTY, StartTable.EMPTY, WHOLE);

    /// Returns the view of this catalog for one shard.
    public Catalog of(String brokerName) {
        return new Catalog(topicTable, groupTable, access, settings, starts, brokerName);
    }

    /// Returns the cluster-wide view, which combines all shards.
    public Catalog whole() {
        return of(WHOLE);
    }

    public @Nullable TopicConfig topic(String name) {
        return topicOn(broker, name);
    }

    /// Returns the same as `of(brokerName).topic(name)`, without creating that view.
    public @Nullable TopicConfig topicOn(String brokerName, String name) {
        return brokerName.isEmpty() ? topicTable.anywhere(name) : topicTable.on(brokerName, name);
    }

    /// Returns the topics in this view, sorted by name.
    public Collection<TopicConfig> topics() {
        return broker.isEmpty() ? topicTable.allAnywhere() : topicTable.allOn(broker);
    }

    /// Returns the topic's config on each of the given shards, omitting those that lack the topic.
    public SortedMap<String, TopicConfig> topicOnEach(Collection<String> brokerNames, String name) {
        return topicTable.onEach(brokerNames, name);
    }

    /// Returns the cluster-wide config that adds the topic to every shard that lacks it, and leaves the other
    /// shards unchanged. `brokers` lists the names of all shards.
    public TopicConfig everywhere(Collection<String> brokers, TopicConfig topic) {
        return topicTable.everywhere(brokers, topic);
    }

    public @Nullable GroupConfig group(String name) {
        return broker.isEmpty() ? groupTable.anywhere(name) : groupTable.on(broker, name);
    }

    /// Returns the subscription groups in this view, sorted by name.
    public Collection<GroupConfig> groups() {
        return broker.isEmpty() ? groupTable.allAnywhere() : groupTable.allOn(broker);
    }

    /// Returns the group's config on each of the given shards, omitting those that lack the group.
    public SortedMap<String, GroupConfig> groupOnEach(Collection<String> brokerNames, String name) {
        return groupTable.onEach(brokerNames, name);
    }

    /// Returns the number of topics in the whole cluster.
    public int topicCount() {
        return topicTable.stored().size();
    }

    /// Returns the number of subscription groups in the whole cluster.
    public int groupCount() {
        return groupTable.stored().size();
    }

    public long topicsVersion() {
        return topicTable.version();
    }

    public long groupsVersion() {
        return groupTable.version();
    }

    /// Returns whether both catalogs have the same versions. This implies equal content if they come from the same
    /// log, with no truncation in between.
    public boolean hasVersionsOf(Catalog other) {
        return topicsVersion() == other.topicsVersion()
                && groupsVersion() == other.groupsVersion()
                && access == other.access
                && settings.version() == other.settings.version();
    }

    /// Returns whether both catalogs have the same versions and the same starts. Starts have no version, because tools
    /// do not list them.
    @SuppressWarnings("ReferenceEquality") // An unchanged table stays the same object.
    public boolean hasStartsAndVersionsOf(Catalog other) {
        return starts == other.starts && hasVersionsOf(other);
    }

    /// Returns the heap size of everything but the starts, which count as the progress of consumers.
    long bytes() {
        return topicTable.bytes() + groupTable.bytes() + access.bytes() + settings.bytes();
    }

    Catalog withTopics(List<TopicConfig> topics) {
        return with(topicTable.with(topics), groupTable);
    }

    Catalog withoutTopic(String name) {
        return with(topicTable.without(name), groupTable);
    }

    Catalog withGroups(List<GroupConfig> groups) {
        return with(topicTable, groupTable.with(groups));
    }

    Catalog withoutGroup(String name) {
        return with(topicTable, groupTable.without(name));
    }

    Catalog with(AccessTable newAccess) {
        return new Catalog(topicTable, groupTable, newAccess, settings, starts, broker);
    }

    Catalog with(SettingsTable newSettings) {
        return new Catalog(topicTable, groupTable, access, newSettings, starts, broker);
    }

    Catalog with(StartTable newStarts) {
        return new Catalog(topicTable, groupTable, access, settings, newStarts, broker);
    }

    Catalog withVersions(long topicsVersion, long groupsVersion) {
        return with(topicTable.withVersion(topicsVersion), groupTable.withVersion(groupsVersion));
    }

    private Catalog with(ConfigTable<TopicConfig> topics, ConfigTable<GroupConfig> groups) {
        return new Catalog(topics, groups, access, settings, starts, broker);
    }
}
