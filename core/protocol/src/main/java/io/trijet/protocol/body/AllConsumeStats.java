// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Consumer progress of all groups of a broker, by topic (RocketMQ: `ConsumeStatsList`).
public record AllConsumeStats(String brokerAddress, SortedMap<String, List<ConsumeStats>> groups) implements JsonBody {
    public AllConsumeStats {
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
    }

    private static JsonObject group(Map.Entry<String, List<ConsumeStats>> group) {
        return JsonObject.builder()
                .put(group.getKey(), group.getValue(), ConsumeStats::toJson)
                .build();
    }

    private long lag() {
        return groups.values().stream()
                .flatMap(List::stream)
                .flatMap(stats -> stats.queues().values().stream())
                .mapToLong(progress -> progress.brokerOffset() - progress.consumerOffset())
                .sum();
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("brokerAddr", brokerAddress)
                .put("consumeStatsList", groups.entrySet(), AllConsumeStats::group)
                .put("totalDiff", lag())
                .put("totalInflightDiff", 0)
                .build();
    }
}
