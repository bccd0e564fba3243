// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// All clusters with their broker names (RocketMQ: `ClusterInfo`). `foreign` lists the broker names that only
/// registered with a Trijet node: tools that query the Trijet cluster omit them, and other tools do not know this JSON
/// member.
public record ClusterInfo(List<BrokerAddresses> brokers, Set<String> foreign) implements JsonBody {
    private static final String FOREIGN = "trijetForeignBrokers";

    public ClusterInfo {
        brokers = List.copyOf(brokers);
        foreign = Set.copyOf(foreign);
    }

    public ClusterInfo(List<BrokerAddresses> brokers) {
        this(brokers, Set.of());
    }

    /// Returns the brokers of the queried cluster itself, without the foreign ones.
    public List<BrokerAddresses> ownBrokers() {
        return brokers.stream()
                .filter(broker -> !foreign.contains(broker.brokerName()))
                .toList();
    }

    public static ClusterInfo fromJson(JsonValue value) {
        var object = JsonObject.asObject("cluster info", value);
        return new ClusterInfo(
                object.values("brokerAddrTable", BrokerAddresses::fromJson), Set.copyOf(object.texts(FOREIGN)));
    }

    /// Returns the broker names by cluster.
    public SortedMap<String, List<String>> clusters() {
        var clusters = new TreeMap<String, List<String>>();
        for (var broker : brokers)
            clusters.computeIfAbsent(broker.cluster(), name -> new ArrayList<>())
                    .add(broker.brokerName());
        return Collections.unmodifiableSortedMap(clusters);
    }

    @Override
    public JsonObject toJson() {
        var byName = JsonObject.builder();
        for (var broker : brokers) byName.put(broker.brokerName(), broker.toJson());
        var byCluster = JsonObject.builder();
        clusters().forEach((cluster, names) -> byCluster.put(cluster, JsonValue.Array.ofTexts(names)));
        var info =
                JsonObject.builder().put("brokerAddrTable", byName.build()).put("clusterAddrTable", byCluster.build());
        if (!foreign.isEmpty())
            info.put(FOREIGN, JsonValue.Array.ofTexts(foreign.stream().sorted().toList()));
        return info.build();
    }
}
