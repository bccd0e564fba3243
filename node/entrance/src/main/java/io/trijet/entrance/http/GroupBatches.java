// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.shard.view.NodeView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/// Splits consumer groups into batches whose query results may be on the heap together.
///
/// Results are outside the memory budget, and those of one group can take megabytes. Small groups share a batch, so
/// that they wait only once for a node that does not respond.
record GroupBatches(NodeView view, SharedMemberships memberships) {
    /// The maximum number of queues, connections and subscriptions in a batch of several groups. Each takes about 400
    /// bytes.
    private static final int MAX_ROWS = 20_000;

    /// Returns the batches, which keep the order of `groups`.
    List<List<String>> split(List<String> groups) {
        var batches = new ArrayList<List<String>>();
        long batchRows = 0;
        for (var group : groups) {
            long rows = memberRows(group) + queueRows(group);
            if (batches.isEmpty() || batchRows + rows > MAX_ROWS) {
                batches.add(new ArrayList<>());
                batchRows = 0;
            }
            batches.getLast().add(group);
            batchRows += rows;
        }
        return batches;
    }

    /// Estimates the group's connections and their subscriptions. A remoting client registers with every replica.
    private long memberRows(String group) {
        var members = memberships.of(group);
        if (members == null) return 0;
        long replicaCount = view.shards().stream()
                .mapToLong(
                        shard -> Math.max(1, shard.replication().voters().now().size()))
                .sum();
        return replicaCount
                * members.ids().size()
                * (1 + members.subscriptions().size());
    }

    /// Estimates the queues of the topics that the group subscribes to or has consumed.
    private long queueRows(String group) {
        var topics = new HashSet<>(memberships.subscriptions(group).keySet());
        for (var shard : view.shards())
            for (var queue : shard.state().offsetsOf(group).keySet()) topics.add(queue.topic());
        var catalog = view.shards().getFirst().state().catalog().whole();
        long queueCount = 0;
        for (var name : topics) {
            var topic = catalog.topic(name);
            if (topic != null) queueCount += topic.readQueues();
        }
        return queueCount * view.shards().size();
    }
}
