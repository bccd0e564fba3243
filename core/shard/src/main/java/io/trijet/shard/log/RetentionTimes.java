// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.cluster.retention.ClusterRetention;
import io.trijet.cluster.retention.ComparedSetting;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.shard.state.Catalog;
import io.trijet.storage.index.TopicStarts;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The retention times and size limits that the catalog gives a shard's topics, and which of them outlast the log's.
/// Owned by the shard's lane.
final class RetentionTimes {
    private final ClusterRetention cluster;
    private final TopicStartLog starts;
    /// The retention time in milliseconds of each topic that has its own, as of the catalog's `topicsVersion`.
    private final SortedMap<String, Long> retentions = new TreeMap<>();
    /// The longest retention time of any topic, which retry topics inherit. It covers all shards, because a
    /// consumer may send a failed message back to a different shard than it came from.
    private long longestMillis;

    private long topicsVersion = -1;

    RetentionTimes(ClusterRetention cluster, TopicStartLog starts) {
        this.cluster = cluster;
        this.starts = starts;
    }

    /// Makes the next `refreshFrom` read the catalog, whatever its version.
    void forget() {
        topicsVersion = -1;
    }

    /// Reads the catalog if its topics have changed, and then returns the size limits by topic.
    Optional<Map<String, Long>> refreshFrom(Catalog catalog) {
        if (catalog.topicsVersion() == topicsVersion) return Optional.empty();
        topicsVersion = catalog.topicsVersion();
        retentions.clear();
        var maxBytes = new HashMap<String, Long>();
        for (var topic : catalog.topics()) {
            long millis = ownMillis(topic);
            if (millis > 0) retentions.put(topic.name(), millis);
            TopicSettings.RETENTION_SIZE.valueIn(topic).ifPresent(max -> maxBytes.put(topic.name(), max));
        }
        longestMillis = longestMillis(catalog);
        return Optional.of(maxBytes);
    }

    /// Returns the topics that have a retention time of their own, sorted.
    Set<String> topics() {
        return Collections.unmodifiableSet(retentions.keySet());
    }

    boolean hasOwn(String topic) {
        return retentions.containsKey(topic);
    }

    /// Returns whether any topic of the cluster has a retention time of its own.
    boolean hasAny() {
        return longestMillis > 0;
    }

    /// Returns how long the messages of a topic are kept that has its own retention time, or inherits one.
    long keepMillis(String topic) {
        return retentions.getOrDefault(
                topic, Math.max(longestMillis, cluster.limits().keep().toMillis()));
    }

    boolean inherits(String topic) {
        if (longestMillis == 0 || !InheritedRetention.isHeir(topic) || retentions.containsKey(topic)) return false;
        return isLongerThanTheLog(longestMillis)
                || (starts.start(topic) != TopicStarts.OF_THE_LOG && starts.start(topic) < starts.logStart());
    }

    static long longestMillis(Catalog catalog) {
        long longest = 0;
        for (var topic : catalog.topics()) longest = Math.max(longest, ownMillis(topic));
        for (var topic : catalog.whole().topics()) longest = Math.max(longest, ownMillis(topic));
        return longest;
    }

    boolean isKeptLonger(String topic) {
        var own = retentions.get(topic);
        return own != null && isLongerThanTheLog(own);
    }

    /// Returns whether a topic's retention time exceeds the log's. If the nodes disagree on the log's retention,
    /// the shortest is used. More topics then qualify, which protects their messages from deletion by the log's
    /// size limit or on a full disk.
    boolean isLongerThanTheLog(long ownMillis) {
        return ownMillis > cluster.agreement().smallestKnown(ComparedSetting.RETENTION);
    }

    /// Returns the topic's own retention time, or 0 if it has none. A non-numeric value, which version 0.1.0
    /// accepted, counts as none.
    static long ownMillis(TopicConfig topic) {
        return TopicSettings.RETENTION.valueIn(topic).orElse(Duration.ZERO).toMillis();
    }
}
