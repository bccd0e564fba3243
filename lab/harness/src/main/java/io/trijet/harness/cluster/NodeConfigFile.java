// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The configuration file of one node of a plan, as `trijet server -c` reads it.
final class NodeConfigFile {
    /// The segment size, small enough for three nodes to start at once on a laptop's disk.
    private static final String SEGMENT_SIZE = "64MiB";
    private static final String CACHE_BYTES = "64MiB";

    private NodeConfigFile() {}

    /// Returns the file's text. `members` lists the addresses at which this node reaches the members. The settings
    /// in `overrides` override or follow the defaults; a key such as `zone@n2` applies only to that node.
    static String text(
            ClusterPlan plan,
            NodePlan node,
            String members,
            ClusterDirectory.Keys keys,
            Map<String, String> overrides) {
        var settings = new LinkedHashMap<String, Object>();
        settings.put("cluster", plan.cluster());
        settings.put("cluster-id", keys.clusterId());
        settings.put("node", node.name());
        settings.put("mode", plan.mode().word());
        settings.put("members", members);
        settings.put("brokers", plan.brokers());
        settings.put("groups", String.join(",", plan.brokerNames()));
        settings.put("flush", plan.flush().name().toLowerCase(Locale.ROOT));
        settings.put("secret-file", keys.secretFile());
        settings.put("data", node.data());
        settings.put("segment-size", SEGMENT_SIZE);
        settings.put("cache-bytes", CACHE_BYTES);
        settings.put("broker-listen", node.brokerAddress());
        var others = node.shards().stream().skip(1).map(String::valueOf);
        settings.put("group-ports", others.collect(Collectors.joining(",")));
        settings.put("member-listen", node.memberAddress());
        settings.put("namesrv-listen", node.namesrvAddress());
        settings.put("grpc-listen", node.grpcAddress());
        settings.put("http-listen", node.httpAddress());
        overrides.forEach((key, value) -> {
            if (!key.contains("@")) settings.put(key, value);
        });
        overrides.forEach((key, value) -> {
            if (key.endsWith("@" + node.name())) settings.put(key.substring(0, key.indexOf('@')), value);
        });
        var text = new StringBuilder("# Written by the lab at each start: changes are lost.\n");
        settings.forEach((key, value) -> text.append(key + " = " + value + "\n"));
        return text.toString();
    }
}
