// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.leader;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.environment.NodeId;
import io.trijet.replication.detector.LeaderCounts;

/// The number of shards that a node leads, and its fair share: no more than each node would lead if one node were gone,
/// but at least two. Thread-safe.
///
/// Of several excess shards, the last is transferred first. A shard whose preferred leader is this node stays, or it
/// would move back and forth forever. If not every node replicates every shard, a node may be the preferred leader of
/// more than its share.
public final class LeaderShare implements LeaderCounts {
    private static final int MIN_SHARE = 2;

    private final NodeConfig config;
    private final ShardLeaders leads;
    private final int number;

    /// Creates the instance for the shard with this number.
    public LeaderShare(NodeConfig config, ShardLeaders leads, int number) {
        this.config = config;
        this.leads = leads;
        this.number = number;
    }

    @Override
    public boolean shouldTransfer() {
        return of(config.self()) > max() && number == firstToTransfer();
    }

    @Override
    public int of(NodeId member) {
        int count = 0;
        for (int i = 0; i < config.shards().size(); i++) if (isLedBy(i, member)) count++;
        return count;
    }

    private int max() {
        int others = Math.max(1, config.members().size() - 1);
        return Math.max(MIN_SHARE, Math.ceilDiv(config.shards().size(), others));
    }

    private int firstToTransfer() {
        for (int i = config.shards().size() - 1; i >= 0; i--)
            if (isLedBy(i, config.self()) && !config.preferredLeaderOf(i).equals(config.self())) return i;
        return -1;
    }

    private boolean isLedBy(int shard, NodeId member) {
        var leader = leads.of(shard).leader();
        return leader.isPresent() && leader.get().equals(member);
    }
}
