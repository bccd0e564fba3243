// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The current limits on what operators can create through a node, exposed as Trijet-specific keys in the broker's
/// configuration (`GET_BROKER_CONFIG`).
///
/// `counts` is keyed by the node's configuration keys. `unavailable` names the features that the cluster does not
/// offer, mostly because an upgrade is not finished: `USERS`, `ROLES`, and the requirements of settings.
public record CatalogLimits(String node, Map<String, Integer> counts, boolean authenticates, List<String> unavailable) {
    public static final String MAX_TOPICS = "max-topics";
    public static final String MAX_QUEUES = "max-queues-per-topic";
    public static final String MAX_GROUPS = "max-subscription-groups";
    public static final String MAX_USERS = "max-users";
    public static final String USERS = "USERS";
    public static final String ROLES = "ROLES";

    private static final String PREFIX = "trijet.";
    private static final String AUTHENTICATES = PREFIX + "authenticates";
    private static final String UNAVAILABLE = PREFIX + "unavailable";

    public CatalogLimits {
        counts = Map.copyOf(counts);
        unavailable = List.copyOf(unavailable);
    }

    /// Reads the limits from a broker's configuration, skipping missing or unrecognized values.
    public static CatalogLimits of(Map<String, String> brokerConfig) {
        var counts = new TreeMap<String, Integer>();
        for (var key : List.of(MAX_TOPICS, MAX_QUEUES, MAX_GROUPS, MAX_USERS)) {
            var text = brokerConfig.getOrDefault(PREFIX + key, "");
            if (text.matches("[0-9]{1,9}")) counts.put(key, Integer.parseInt(text));
        }
        var names = Stream.of(brokerConfig.getOrDefault(UNAVAILABLE, "").split(",", -1));
        return new CatalogLimits(
                brokerConfig.getOrDefault("node", ""),
                counts,
                Boolean.parseBoolean(brokerConfig.get(AUTHENTICATES)),
                names.filter(name -> !name.isEmpty()).toList());
    }

    public Map<String, Object> toBrokerConfig() {
        var table = new TreeMap<String, Object>();
        table.put("node", node);
        counts.forEach((key, count) -> table.put(PREFIX + key, count));
        table.put(AUTHENTICATES, authenticates);
        table.put(UNAVAILABLE, String.join(",", unavailable));
        return table;
    }
}
