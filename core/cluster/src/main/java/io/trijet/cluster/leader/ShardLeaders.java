// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.leader;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// The leader of each shard as this node knows it. Each shard's lane reports its own; any thread may read.
///
/// The highest term wins, as in the shards' replication.
public final class ShardLeaders {
    /// A shard's leader in `term`, the latest term that this node knows. `isHere` is true if the shard currently
    /// accepts writes on this node. `sinceNanos` is when the leader last changed or became unknown.
    public record Lead(long term, Optional<NodeId> leader, boolean isHere, long sinceNanos) {}

    private final AtomicReferenceArray<Lead> leads;
    private final List<Runnable> listeners = new ArrayList<>();

    /// Creates the table, with capacity for shards that are added later.
    public ShardLeaders(long nowNanos) {
        leads = new AtomicReferenceArray<>(NodeConfig.MAX_SHARDS);
        for (int i = 0; i < leads.length(); i++) leads.set(i, new Lead(0, Optional.empty(), false, nowNanos));
    }

    public Lead of(int shardNumber) {
        return leads.get(shardNumber);
    }

    /// Returns the lowest-numbered shard that this node leads, or 0 if it leads none.
    public int firstHere() {
        for (int i = 0; i < leads.length(); i++) if (leads.get(i).isHere) return i;
        return 0;
    }

    /// Returns true if this node leads no shard.
    public boolean isNoneHere() {
        for (int i = 0; i < leads.length(); i++) if (leads.get(i).isHere) return false;
        return true;
    }

    /// Returns the shards that are advertised to clients and have had no leader since before `sinceNanos`.
    public Set<String> leaderless(NodeConfig config, long sinceNanos) {
        var found = new TreeSet<String>();
        for (int number = 0; number < config.shards().size(); number++) {
            var lead = leads.get(number);
            boolean isLong = sinceNanos - lead.sinceNanos > 0;
            if (lead.leader.isEmpty() && isLong && !config.added().isComing(number))
                found.add(config.shards().get(number));
        }
        return found;
    }

    /// Registers a listener that is called on the affected shard's lane when something changes. Call this before
    /// the node starts.
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /// Records a shard's leader, and notifies the listeners of any change. Must be called on the shard's lane.
    public void report(int shardNumber, long term, Optional<NodeId> leader, boolean isHere, long nowNanos) {
        var before = leads.get(shardNumber);
        long since = before.leader.equals(leader) ? before.sinceNanos : nowNanos;
        var now = new Lead(term, leader, isHere, since);
        if (now.equals(before)) return;
        leads.set(shardNumber, now);
        listeners.forEach(Runnable::run);
    }
}
