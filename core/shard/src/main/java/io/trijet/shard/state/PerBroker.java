// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The settings of one topic or subscription group on each shard, where they differ.
///
/// The log has one config for the whole cluster. The differences are in one of its attributes, as JSON: for each shard
/// that has the topic, the values that differ from RocketMQ's defaults. Nodes that do not understand the attribute
/// preserve it and use the config itself, which is that of the first of these shards. If they change the config, the
/// two no longer match, and the config applies to all shards.
///
/// `byBroker` is empty if all shards have `common`. `leaving` is the only shard to which the next deletion record
/// applies: see `CatalogDeletions` in the `controller` module.
public record PerBroker<C extends NamedConfig<C>>(C common, SortedMap<String, C> byBroker, Optional<String> leaving) {
    /// The names of internal attributes, which clients can neither see nor set.
    public static final String BROKERS = "trijet.brokers";

    static final String LEAVING = "trijet.leaving";

    public PerBroker {
        byBroker = Collections.unmodifiableSortedMap(new TreeMap<>(byBroker));
    }

    /// Decodes the per-shard differences of a logged config. Returns null if the config applies unchanged to all
    /// shards.
    static <C extends NamedConfig<C>> @Nullable PerBroker<C> read(C stored) {
        var text = stored.attributes().get(BROKERS);
        var leaving = Optional.ofNullable(stored.attributes().get(LEAVING));
        if (text == null && leaving.isEmpty()) return null;
        var attributes = new TreeMap<>(stored.attributes());
        attributes.remove(BROKERS);
        attributes.remove(LEAVING);
        var common = stored.withAttributes(attributes);
        var byBroker = read(common, text == null ? "{}" : text);
        boolean fits = !byBroker.isEmpty() && byBroker.firstEntry().getValue().equals(common);
        return fits
                ? new PerBroker<>(common, byBroker, leaving)
                : new PerBroker<>(common, Collections.emptySortedMap(), Optional.empty());
    }

    /// Parses the attribute's JSON. Returns an empty map if it is malformed, which is possible because an older
    /// node accepts any text from a client.
    private static <C extends NamedConfig<C>> TreeMap<String, C> read(C common, String text) {
        var byBroker = new TreeMap<String, C>();
        try {
            for (var member : JsonObject.asObject(BROKERS, Json.read(text)).members()) {
                var broker = JsonObject.asText("a broker name", member.key());
                var config = common.defaults().with(JsonObject.asObject(broker, member.value()));
                if (!config.name().equals(common.name())) return new TreeMap<>();
                byBroker.put(broker, config.equals(common) ? common : config);
            }
        } catch (MalformedJsonException _) {
            return new TreeMap<>();
        }
        return byBroker;
    }

    /// Combines the per-shard configs into the single config that is stored in the log, or returns empty if there
    /// are none. `brokers` lists all broker names.
    public static <C extends NamedConfig<C>> Optional<C> join(Collection<String> brokers, SortedMap<String, C> each) {
        if (each.isEmpty()) return Optional.empty();
        var first = each.firstEntry().getValue();
        boolean isEqual =
                each.size() == brokers.size() && each.values().stream().allMatch(first::equals);
        return Optional.of(isEqual ? first : new PerBroker<>(first, each, Optional.empty()).stored());
    }

    /// Returns the config in its logged form, with the differences encoded as attributes.
    public C stored() {
        var attributes = new TreeMap<>(common.attributes());
        if (!byBroker.isEmpty()) attributes.put(BROKERS, write());
        leaving.ifPresent(broker -> attributes.put(LEAVING, broker));
        return common.withAttributes(attributes);
    }

    private String write() {
        var usual = common.defaults().toJson().members();
        var all = JsonObject.builder();
        byBroker.forEach((broker, config) -> {
            var own = config.toJson().members().stream()
                    .filter(member -> !usual.contains(member))
                    .toList();
            all.put(broker, new JsonObject(own));
        });
        return Json.write(all.build());
    }

    /// Returns the config on the given shard, or null if it has none.
    @Nullable
    C on(String broker) {
        return byBroker.isEmpty() ? common : byBroker.get(broker);
    }

    /// Applies a deletion that is restricted to the one shard named by `leaving`, and returns the other shards'
    /// configs, with `leaving` still set. Returns null if the topic or group is deleted entirely, because there is
    /// no such restriction or no other shard has it.
    @Nullable
    PerBroker<C> withoutLeaving() {
        if (leaving.isEmpty()) return null;
        var others = new TreeMap<>(byBroker);
        others.remove(leaving.get());
        return others.isEmpty() ? null : new PerBroker<>(others.firstEntry().getValue(), others, leaving);
    }
}
