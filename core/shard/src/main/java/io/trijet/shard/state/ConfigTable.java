// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.body.NamedConfig;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster's topics, or its subscription groups, by name, with their per-shard differences.
///
/// Immutable. `stored` is what the log contains; `perBroker` is its decoded form for the entries that differ between
/// shards. The version counts the changes.
public record ConfigTable<C extends NamedConfig<C>>(
        SizedMap<String, C> stored, SizedMap<String, PerBroker<C>> perBroker, long version) {

    static <C extends NamedConfig<C>> ConfigTable<C> empty() {
        return new ConfigTable<>(
                StateSizes.<C>byName(StateSizes::config).empty(),
                StateSizes.<PerBroker<C>>byName(StateSizes::perBroker).empty(),
                0);
    }

    long bytes() {
        return stored.bytes() + perBroker.bytes();
    }

    ConfigTable<C> with(List<C> configs) {
        var changed = this;
        for (var config : configs) changed = changed.with(config);
        return changed.withVersion(version + 1);
    }

    private ConfigTable<C> with(C config) {
        var each = PerBroker.read(config);
        return new ConfigTable<>(
                stored.with(config.name(), config),
                each == null ? perBroker.without(config.name()) : perBroker.with(config.name(), each),
                version);
    }

    /// Returns a table without the named topic or group. If an earlier record restricted this deletion to one
    /// shard, the other shards keep their configs.
    ConfigTable<C> without(String name) {
        var each = perBroker.get(name);
        var left = each == null ? null : each.withoutLeaving();
        return left == null
                ? new ConfigTable<>(stored.without(name), perBroker.without(name), version + 1)
                : with(left.stored()).withVersion(version + 1);
    }

    ConfigTable<C> withVersion(long newVersion) {
        return new ConfigTable<>(stored, perBroker, newVersion);
    }

    /// Returns the entry's config on the first shard that has it, or null if none does.
    @Nullable
    C anywhere(String name) {
        var each = perBroker.get(name);
        return each == null ? stored.get(name) : each.common();
    }

    @Nullable
    C on(String broker, String name) {
        var each = perBroker.get(name);
        return each == null ? stored.get(name) : each.on(broker);
    }

    /// Returns the entry's config on each of the given shards, omitting those that lack it.
    public SortedMap<String, C> onEach(Collection<String> brokers, String name) {
        var found = new TreeMap<String, C>();
        for (var broker : brokers) {
            var config = on(broker, name);
            if (config != null) found.put(broker, config);
        }
        return found;
    }

    /// Returns the cluster-wide config that adds a topic or group to every shard that lacks it. Shards that already
    /// have it keep their settings.
    C everywhere(Collection<String> brokers, C config) {
        var each = onEach(brokers, config.name());
        for (var broker : brokers) each.putIfAbsent(broker, config);
        return PerBroker.join(brokers, each).orElseThrow();
    }

    /// Returns the entries that exist on any shard, sorted by name.
    Collection<C> allAnywhere() {
        if (perBroker.isEmpty()) return stored.values();
        return stored.map().keySet().stream()
                .map(this::anywhere)
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns the entries on one shard, sorted by name.
    Collection<C> allOn(String broker) {
        if (perBroker.isEmpty()) return stored.values();
        return stored.map().keySet().stream()
                .map(name -> on(broker, name))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Returns the names of the entries whose deletion from one shard was started but not completed.
    public List<String> leaving() {
        return perBroker.values().stream()
                .filter(each -> each.leaving().isPresent())
                .map(each -> each.common().name())
                .toList();
    }
}
