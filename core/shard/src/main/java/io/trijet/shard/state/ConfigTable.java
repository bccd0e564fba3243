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
/// Immutable. `stored` is what the log contains; `apart` is its decoded form for the entries that differ between
/// shards. The version counts the changes.
public record ConfigTable<C extends NamedConfig<C>>(
        SizedMap<String, C> stored, SizedMap<String, PerBroker<C>> apart, long version) {

    static <C extends NamedConfig<C>> ConfigTable<C> empty() {
        return new ConfigTable<>(
                StateSizes.<C>byName(StateSizes::config).empty(),
                StateSizes.<PerBroker<C>>byName(StateSizes::perBroker).empty(),
                0);
    }

    long bytes() {
        return stored.bytes() + apart.bytes();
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
                each == null ? apart.without(config.name()) : apart.with(config.name(), each),
                version);
    }

    /// Without it, or without it on the one broker name that is marked.
    ConfigTable<C> without(String name) {
        var each = apart.get(name);
        var left = each == null ? null : each.withoutLeaving();
        return left == null
                ? new ConfigTable<>(stored.without(name), apart.without(name), version + 1)
                : with(left.stored()).withVersion(version + 1);
    }

    ConfigTable<C> withVersion(long newVersion) {
        return new ConfigTable<>(stored, apart, newVersion);
    }

    /// As the first broker name has it that has it; null if none does.
    @Nullable
    C anywhere(String name) {
        var each = apart.get(name);
        return each == null ? stored.get(name) : each.common();
    }

    @Nullable
    C on(String broker, String name) {
        var each = apart.get(name);
        return each == null ? stored.get(name) : each.on(broker);
    }

    /// For each of these broker names that has it.
    public SortedMap<String, C> onEach(Collection<String> brokers, String name) {
        var found = new TreeMap<String, C>();
        for (var broker : brokers) {
            var config = on(broker, name);
            if (config != null) found.put(broker, config);
        }
        return found;
    }

    /// The config for the log by which each of these broker names has it: this one if it had none.
    C everywhere(Collection<String> brokers, C config) {
        var each = onEach(brokers, config.name());
        for (var broker : brokers) each.putIfAbsent(broker, config);
        return PerBroker.join(brokers, each).orElseThrow();
    }

    /// By name.
    Collection<C> allAnywhere() {
        if (apart.isEmpty()) return stored.values();
        return stored.map().keySet().stream()
                .map(this::anywhere)
                .filter(Objects::nonNull)
                .toList();
    }

    /// By name.
    Collection<C> allOn(String broker) {
        if (apart.isEmpty()) return stored.values();
        return stored.map().keySet().stream()
                .map(name -> on(broker, name))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Those that a deletion was announced for and not completed.
    public List<String> leaving() {
        return apart.values().stream()
                .filter(each -> each.leaving().isPresent())
                .map(each -> each.common().name())
                .toList();
    }
}
