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
    /// The leader of a shard in `term`, the last that this node knows, whether it takes writes on this node
    /// now, and for how long the leader has not been known: `sinceNanos` is when this came to be.
    public record Lead(long term, Optional<NodeId> leader, boolean isHere, long sinceNanos) {}

    private final AtomicReferenceArray<Lead> leads;
    private final List<Runnable> listeners = new ArrayList<>();

    /// With room for the shards that may come later.
    public ShardLeaders(long nowNanos) {
        leads = new AtomicReferenceArray<>(NodeConfig.MAX_SHARDS);
        for (int i = 0; i < leads.length(); i++) leads.set(i, new Lead(0, Optional.empty(), false, nowNanos));
    }

    public Lead of(int shardNumber) {
        return leads.get(shardNumber);
    }

    /// The first shard that this node leads; the first of all if it leads none.
    public int firstHere() {
        for (int i = 0; i < leads.length(); i++) if (leads.get(i).isHere) return i;
        return 0;
    }

    /// True if this node leads no shard.
    public boolean isNoneHere() {
        for (int i = 0; i < leads.length(); i++) if (leads.get(i).isHere) return false;
        return true;
    }

    /// The shards that clients know and that have had no leader since before `sinceNanos`.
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

    /// On the shard's lane.
    public void report(int shardNumber, long term, Optional<NodeId> leader, boolean isHere, long nowNanos) {
        var before = leads.get(shardNumber);
        long since = before.leader.equals(leader) ? before.sinceNanos : nowNanos;
        var now = new Lead(term, leader, isHere, since);
        if (now.equals(before)) return;
        leads.set(shardNumber, now);
        listeners.forEach(Runnable::run);
    }
}
