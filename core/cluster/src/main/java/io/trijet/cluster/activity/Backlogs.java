// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.activity;

import io.trijet.storage.index.QueueKey;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;

/// The consumer groups' backlog on each replica of this node, as last computed. The cost grows with the number of
/// offsets, so it is computed off the lanes, from the node's view. Thread-safe.
public final class Backlogs {
    /// The group has been at `queueOffset` for so long, although messages wait there.
    /// For `heldMillis`, its oldest popped and unacknowledged message has been at `heldOffset`; -1 is none.
    public record Standstill(long queueOffset, long millis, long heldOffset, long heldMillis) {}

    /// `lag` is the sum of all groups, or -1. `standing` is by group; `longest` has a few of these groups, each with
    /// the time of its longest standstill.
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
