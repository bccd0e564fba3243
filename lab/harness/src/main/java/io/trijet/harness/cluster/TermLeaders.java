// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The nodes that reported themselves as leader, by shard and term. Append-only and thread-safe.
public final class TermLeaders {
    private final Map<Term, Set<String>> leaders = new HashMap<>();

    private final Map<String, Long> latest = new HashMap<>();
    private boolean wasLeaderAlone;

    private record Term(String brokerName, long term) {}

    /// Records a node's current and earlier roles in one shard, as reported by `/v1/replication`.
    public synchronized void note(String node, ShardReport shard) {
        latest.merge(shard.brokerName(), shard.term(), Math::max);
        wasLeaderAlone |= shard.leads() && shard.acknowledgement().equals("STORED_ONLY");
        if (shard.leads()) note(node, shard.brokerName(), shard.term());
        for (var change : shard.changes())
            if (change.change().equals("leads")) note(node, shard.brokerName(), change.term());
    }

    private void note(String node, String shard, long term) {
        leaders.computeIfAbsent(new Term(shard, term), _ -> new TreeSet<>()).add(node);
    }

    /// Returns whether a leader ever reported that it could not commit for lack of a replica.
    public synchronized boolean wasLeaderAlone() {
        return wasLeaderAlone;
    }

    /// Returns the sum of the latest terms of all shards. Each new leader adds at least one.
    public synchronized long termSum() {
        return latest.values().stream().mapToLong(term -> term).sum();
    }

    /// Returns the terms that had more than one leader, with those leaders. A correct cluster has none.
    public synchronized List<String> contested() {
        return leaders.entrySet().stream()
                .filter(entry -> entry.getValue().size() > 1)
                .map(entry -> entry.getKey().brokerName() + " in term "
                        + entry.getKey().term() + ": " + String.join(", ", entry.getValue()))
                .sorted()
                .toList();
    }
}
