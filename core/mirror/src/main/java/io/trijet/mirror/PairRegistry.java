// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import io.trijet.environment.Address;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/// The `QueuePairs` of all mirrors into one cluster, stored in its `SiteTable` under `TOPIC/MIRROR`. The name
/// servers of the mirror's source follow the pairs, as `;from=HOST:PORT`, which earlier versions ignore.
record PairRegistry(SiteCalls calls) {
    static final String NAMESPACE = "TRIJET_MIRROR";
    private static final String SOURCE = "from=";

    static String key(String topic, String mirror) {
        return topic + "/" + mirror;
    }

    /// Returns the topic in a registry key, or empty if the key belongs to another mirror.
    static Optional<String> topicOf(String key, String mirror) {
        var suffix = key("", mirror);
        return key.endsWith(suffix) ? Optional.of(key.substring(0, key.length() - suffix.length())) : Optional.empty();
    }

    /// Returns the entries of all mirrors for one topic.
    static SortedMap<String, QueuePairs> of(String topic, SortedMap<String, QueuePairs> all) {
        return all.subMap(key(topic, ""), key(topic, "") + Character.MAX_VALUE);
    }

    /// Returns all recorded source-to-destination queue mappings by key; none if this user may not read them.
    CompletableFuture<SortedMap<String, QueuePairs>> read() {
        return readValues().thenApply(values -> {
            var all = new TreeMap<String, QueuePairs>();
            values.forEach((key, value) -> all.put(key, QueuePairs.parse(value)));
            return all;
        });
    }

    CompletableFuture<SortedMap<String, String>> readValues() {
        var all = new TreeMap<String, String>();
        var later = BinaryOperator.<String>maxBy(
                Comparator.comparingInt(value -> QueuePairs.parse(value).count()));
        return new SiteTable(calls, NAMESPACE)
                .read((key, value) -> all.merge(key, value, later))
                .thenApply(_ -> all);
    }

    /// Returns whether the mirror registered under `key` reads from one of the given name servers.
    CompletableFuture<Boolean> hasSource(String key, List<Address> nameServers) {
        var parts = new HashSet<String>();
        return new SiteTable(calls, NAMESPACE)
                .read(key, value -> parts.addAll(List.of(value.split(";", -1))))
                .thenApply(_ -> nameServers.stream().anyMatch(address -> parts.contains(SOURCE + address)));
    }

    /// Encodes a registry value, omitting the source's name servers if the value would be too long.
    static String value(QueuePairs pairs, List<Address> source) {
        var value = pairs
                + source.stream()
                        .map(address -> ";" + SOURCE + address)
                        .sorted()
                        .collect(Collectors.joining());
        return value.length() > SiteTable.MAX_VALUE_LENGTH ? pairs.toString() : value;
    }

    CompletableFuture<Boolean> write(String key, String value) {
        return new SiteTable(calls, NAMESPACE).write(key, value);
    }
}
