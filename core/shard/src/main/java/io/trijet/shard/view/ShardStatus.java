// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.view;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.shard.view.NodeView.ClientView;
import io.trijet.shard.view.NodeView.ShardView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// One shard's part of the node's view, with the data of its features.
public record ShardStatus(
        ShardView shard,
        boolean serving,
        double diskUsed,
        Supplier<List<ClientView>> clients,
        Map<String, Long> counters) {
    public ShardStatus {
        counters = Map.copyOf(counters);
    }

    /// Combines the shards' latest statuses into the node's view. The node is serving if all its shards are. A
    /// shard that has no status yet is omitted.
    public static NodeView join(
            NodeConfig config,
            long startedWallMillis,
            Optional<String> shutBecause,
            boolean drained,
            List<ShardStatus> statuses) {
        var shards = new ArrayList<ShardView>();
        var counters = new TreeMap<String, Long>();
        long wanted = IntStream.range(0, config.shards().size())
                .filter(number -> !config.added().isComing(number))
                .count();
        boolean serving = statuses.size() == wanted;
        double diskUsed = 0;
        for (var status : statuses) {
            shards.add(status.shard);
            status.counters.forEach((name, value) -> counters.merge(name, value, Long::sum));
            serving &= status.serving;
            diskUsed = Math.max(diskUsed, status.diskUsed);
        }
        return new NodeView(
                config.cluster(),
                config.clusterId(),
                config.self(),
                serving,
                shutBecause,
                drained,
                startedWallMillis,
                diskUsed,
                shards,
                () -> statuses.stream()
                        .flatMap(status -> status.clients.get().stream())
                        .toList(),
                counters);
    }
}
