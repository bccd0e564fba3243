// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The current limits on what operators can create through a node, exposed as Trijet-specific keys in the broker's
/// configuration (`GET_BROKER_CONFIG`).
///
/// `counts` is keyed by the node's configuration keys. `unavailable` lists the features that are disabled until an
/// upgrade is finished.
public record CatalogLimits(String node, Map<String, Integer> counts, boolean authenticates, Set<Gated> unavailable) {
    public static final String MAX_TOPICS = "max-topics";
    public static final String MAX_QUEUES = "max-queues-per-topic";
    public static final String MAX_GROUPS = "max-subscription-groups";
    public static final String MAX_USERS = "max-users";

    private static final String PREFIX = "trijet.";
    private static final String AUTHENTICATES = PREFIX + "authenticates";
    private static final String UNAVAILABLE = PREFIX + "unavailable";

    /// The features that require a minimum feature level.
    public enum Gated {
        USERS,
        ROLES,
        TOPIC_RETENTION,
        PRIORITIES,
        RETRY_DELAYS
    }

    public CatalogLimits {
        counts = Map.copyOf(counts);
        unavailable = Set.copyOf(unavailable);
    }

    /// Reads the limits from a broker's configuration, skipping missing or unrecognized values.
    public static CatalogLimits of(Map<String, String> brokerConfig) {
        var counts = new TreeMap<String, Integer>();
        for (var key : List.of(MAX_TOPICS, MAX_QUEUES, MAX_GROUPS, MAX_USERS)) {
            var text = brokerConfig.getOrDefault(PREFIX + key, "");
            if (text.matches("[0-9]{1,9}")) counts.put(key, Integer.parseInt(text));
        }
        var names = List.of(brokerConfig.getOrDefault(UNAVAILABLE, "").split(",", -1));
        return new CatalogLimits(
                brokerConfig.getOrDefault("node", ""),
                counts,
                Boolean.parseBoolean(brokerConfig.get(AUTHENTICATES)),
                Stream.of(Gated.values())
                        .filter(each -> names.contains(each.name()))
                        .collect(Collectors.toSet()));
    }

    public Map<String, Object> toBrokerConfig() {
        var table = new TreeMap<String, Object>();
        table.put("node", node);
        counts.forEach((key, count) -> table.put(PREFIX + key, count));
        table.put(AUTHENTICATES, authenticates);
        table.put(UNAVAILABLE, unavailable.stream().sorted().map(Gated::name).collect(Collectors.joining(",")));
        return table;
    }
}
