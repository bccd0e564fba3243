// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.shard.account.OwedTopics;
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

    /// The maximum number of queues on which all replicas together report a group's activity, per `HEAP_UNIT_BYTES`.
    private static final int MAX_ACTIVITY_ROWS = 60_000;

    private static final long HEAP_UNIT_BYTES = 256L << 20;

    /// Returns whether the reports of all replicas on the group's queues may be on the heap together.
    boolean hasRoomForActivity(String group, long heapBytes) {
        long maxRows = MAX_ACTIVITY_ROWS * Math.max(heapBytes, HEAP_UNIT_BYTES) / HEAP_UNIT_BYTES;
        return queuesPerShard(group) * replicaCount() <= maxRows;
    }

    /// Returns the batches, which keep the order of `groups`.
    List<List<String>> split(List<String> groups) {
        var batches = new ArrayList<List<String>>();
        long batchRows = 0;
        for (var group : groups) {
            long rows =
                    memberRows(group) + queuesPerShard(group) * view.shards().size();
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
        return replicaCount()
                * members.ids().size()
                * (1 + members.subscriptions().size());
    }

    private long replicaCount() {
        return view.shards().stream()
                .mapToLong(
                        shard -> Math.max(1, shard.replication().voters().now().size()))
                .sum();
    }

    /// Estimates the queues of the topics that the group subscribes to, or has consumed and not left.
    private long queuesPerShard(String group) {
        var topics = new HashSet<>(memberships.subscriptions(group).keySet());
        for (var shard : view.shards())
            for (var topic : shard.accounts().topicsOf(group))
                if (shard.accounts().standing(group, topic) != OwedTopics.Standing.LEFT) topics.add(topic);
        var catalog = view.shards().getFirst().state().catalog().whole();
        long queueCount = 0;
        for (var name : topics) {
            var topic = catalog.topic(name);
            if (topic != null) queueCount += topic.readQueues();
        }
        return queueCount;
    }
}
