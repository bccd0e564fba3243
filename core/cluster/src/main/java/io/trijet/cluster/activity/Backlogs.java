// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.activity;

import io.trijet.storage.index.QueueKey;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;

/// The consumer groups' backlog on each replica of this node, as last computed. The cost grows with the number of
/// offsets, so it is computed off the lanes, from the node's view. Thread-safe.
public final class Backlogs {
    /// Describes how long a group has been stalled in one queue. `millis` is how long its offset has stayed at
    /// `queueOffset` while messages were waiting. `heldOffset` is its oldest unacknowledged POP message (-1 if
    /// none), and `heldMillis` is how long that message has been the oldest.
    public record Standstill(long queueOffset, long millis, long heldOffset, long heldMillis) {}

    /// The backlog of one shard. `lag` is the total lag of all groups, or -1 if unknown. `standing` holds each
    /// group's stalled queues. `longest` holds the stall time, in milliseconds, of the groups that have been
    /// stalled longest.
    public record Backlog(long lag, Map<String, Map<QueueKey, Standstill>> standing, SortedMap<String, Long> longest) {
        private static final Backlog UNKNOWN = new Backlog(-1, Map.of(), Collections.emptySortedMap());
    }

    private volatile Map<String, Backlog> byShard = Map.of();

    public void publish(Map<String, Backlog> counted) {
        byShard = Map.copyOf(counted);
    }

    public Backlog of(String shard) {
        return byShard.getOrDefault(shard, Backlog.UNKNOWN);
    }
}
