// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.api.answer.ConsolePages.TopicConsumer;
import io.trijet.entrance.http.ClusterQueries.Pending;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageModel;
import io.trijet.shard.view.NodeView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Finds the consumer groups of a topic. For virtual threads only.
///
/// This node's replicas usually know them all. For a group that has consumed only shards without a local replica, those
/// shards' leaders report the lag.
record TopicGroups(NodeQueries node, ClusterQueries cluster) {
    /// The maximum number of lag queries in flight. It is capped because these queries count against the same
    /// limits as forwarded client requests.
    private static final int MAX_PARALLEL_QUERIES = 100;

    /// The consumer groups of a topic, with their lag. `missingShards` lists the shards whose leaders failed to
    /// respond; if there are any, the result may be incomplete.
    record Listing(List<TopicConsumer> consumers, List<String> missingShards) {}

    Listing of(NodeView view, String topic) {
        var lags = new TreeMap<String, Long>();
        for (var shard : view.shards())
            shard.forEachLag(lag -> {
                if (lag.queue().topic().equals(topic)) lags.merge(lag.group(), lag.messages(), Long::sum);
            });
        var local = Set.copyOf(lags.keySet());
        var first = view.shards().getFirst().accounts();
        var missing = new TreeSet<String>();
        askRemoteShards(view, topic).forEach((shard, pending) -> {
            var groups = pending.await();
            if (groups.isEmpty()) missing.add(shard);
            groups.orElse(List.of()).stream()
                    .filter(group -> !local.contains(group)
                            && first.standing(group, topic).hasLag())
                    .gather(Gatherers.windowFixed(MAX_PARALLEL_QUERIES))
                    .forEach(batch -> addLags(shard, topic, batch, lags, missing));
        });
        // A group that was never created has no page.
        lags.keySet()
                .retainAll(view.subscriptionGroups().stream()
                        .map(GroupConfig::name)
                        .collect(Collectors.toSet()));
        var consumers = lags.entrySet().stream()
                .map(lag -> new TopicConsumer(lag.getKey(), lag.getValue()))
                .toList();
        return new Listing(consumers, List.copyOf(missing));
    }

    private Map<String, Pending<List<String>>> askRemoteShards(NodeView view, String topic) {
        var asked = new TreeMap<String, Pending<List<String>>>();
        for (var shard : view.shards())
            if (!cluster.hasLocalReplica(shard.name()))
                asked.put(shard.name(), cluster.query(shard.name(), new AdminRequest.GroupsOfTopic(topic)));
        return asked;
    }

    /// Returns whether a group is in broadcast mode. Its clients then store the offsets, so the broker knows no
    /// lag.
    boolean broadcasts(String group) {
        var members = node.requiredNode().parts().clients().memberships().of(group);
        return members != null && members.first().model() == MessageModel.BROADCASTING;
    }

    private void addLags(String shard, String topic, List<String> groups, Map<String, Long> lags, Set<String> missing) {
        var asked = new TreeMap<String, Pending<ConsumeStats>>();
        for (var group : groups)
            asked.put(group, cluster.query(shard, new AdminRequest.DescribeConsumeStats(group, List.of(topic))));
        asked.forEach((group, pending) -> pending.await()
                .ifPresentOrElse(stats -> lags.merge(group, lag(stats), Long::sum), () -> missing.add(shard)));
    }

    private static long lag(ConsumeStats stats) {
        return stats.queues().values().stream().mapToLong(ConsumerGroups::lag).sum();
    }
}
