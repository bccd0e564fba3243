// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import io.trijet.protocol.CatalogPages;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The configs of some topics, or some consumer groups, on every broker name, read with RocketMQ's requests.
///
/// A few topics are read by name, and many from the list. Groups are read from the list, because RocketMQ creates a
/// group that it is asked to describe. If the preferred request fails, the other one is tried: they need different
/// permissions.
final class LegacyTable<C extends NamedConfig<C>> {
    private static final int MAX_DESCRIBED = 8;

    /// The request that describes one config: its code, the field with the name, and the code for "does not exist".
    private record Lookup(int code, String field, int missingCode) {}

    private final LegacyCalls calls;
    private final CatalogPages.Table table;
    private final Lookup lookup;
    private final Function<JsonValue, C> decoder;

    /// The configs that were read, by name and broker name.
    private final SortedMap<String, SortedMap<String, C>> configs = new TreeMap<>();

    private LegacyTable(LegacyCalls calls, CatalogPages.Table table, Lookup lookup, Function<JsonValue, C> decoder) {
        this.calls = calls;
        this.table = table;
        this.lookup = lookup;
        this.decoder = decoder;
    }

    static LegacyTable<TopicConfig> ofTopics(LegacyCalls calls) {
        var lookup = new Lookup(RequestCode.GET_TOPIC_CONFIG, "topic", ResponseCode.TOPIC_NOT_EXIST);
        return new LegacyTable<>(calls, CatalogPages.Table.TOPICS, lookup, TopicConfig::fromJson);
    }

    static LegacyTable<GroupConfig> ofGroups(LegacyCalls calls) {
        var lookup = new Lookup(
                RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, "group", ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST);
        return new LegacyTable<>(calls, CatalogPages.Table.GROUPS, lookup, GroupConfig::fromJson);
    }

    /// Returns the config on each shard that has it. Complete once `read` has completed for this name.
    SortedMap<String, C> onEach(String name) {
        return configs.computeIfAbsent(name, _ -> new TreeMap<>());
    }

    CompletableFuture<Void> read(List<String> names) {
        if (names.isEmpty()) return LegacyCalls.done();
        boolean isByName = table == CatalogPages.Table.TOPICS && names.size() <= MAX_DESCRIBED && !calls.isVersion4();
        return LegacyCalls.sequentially(
                calls.brokers(),
                broker -> isByName
                        ? LegacyCalls.sequentially(names, name -> describe(broker, name, true))
                        : list(broker, names, new CatalogPages(table), !calls.isVersion4()));
    }

    private CompletableFuture<Void> describe(String broker, String name, boolean mayList) {
        return calls.read(broker, lookup.code, Fields.builder().add(lookup.field, name))
                .thenCompose(response -> {
                    if (response.code() == lookup.missingCode) return LegacyCalls.done();
                    if (response.code() != ResponseCode.SUCCESS && mayList)
                        return list(broker, List.of(name), new CatalogPages(table), false);
                    onEach(name)
                            .put(broker, LegacyCalls.decode(response, found -> decoder.apply(Json.read(found.body()))));
                    return LegacyCalls.done();
                });
    }

    private CompletableFuture<Void> list(String broker, List<String> names, CatalogPages pages, boolean mayDescribe) {
        return calls.read(broker, table.code(), pages.nextRequest()).thenCompose(response -> {
            if (response.code() == ResponseCode.NO_PERMISSION && mayDescribe)
                return LegacyCalls.sequentially(names, name -> describe(broker, name, false));
            var _ = LegacyCalls.decode(response, pages::add);
            if (!pages.isComplete()) return list(broker, names, pages, mayDescribe);
            var all = pages.entries(Function.identity());
            for (var name : names) {
                var entry = all.get(name);
                if (entry != null) onEach(name).put(broker, LegacyCalls.decode(response, _ -> decoder.apply(entry)));
            }
            return LegacyCalls.done();
        });
    }
}
