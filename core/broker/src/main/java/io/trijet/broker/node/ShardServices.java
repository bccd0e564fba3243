// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.OwedTopics;
import io.trijet.shard.account.ShardAccounts;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.statistics.TrafficCounters;

/// The shared objects of one shard, grouped by purpose, from which its features are built. Only the assembly sees them
/// all: each feature receives only what it uses.
///
/// `node` is what the shards of this node share.
record ShardServices(
        NodeParts node,
        ShardContext context,
        ShardStorage storage,
        Replication replication,
        ShardLeadership leadership,
        ShardWriting writing,
        ShardState state,
        TrafficCounters traffic) {
    /// Returns the rule of owed topics for this shard. It reads only what any thread may read.
    OwedTopics owed() {
        var catalog = node.cluster().catalog();
        var level = node.cluster().level();
        var memberships = node.clients().memberships();
        var name = context.name();
        return new OwedTopics(group -> new OwedTopics.Presence(
                catalog.published().of(name).group(group) != null,
                memberships.isBroadcasting(group),
                memberships.subscriptions(group).keySet(),
                level.current() >= FeatureLevel.OWED_TOPICS));
    }

    ShardAccounts accounts(BrokerState state) {
        return storage.accounts(state, owed());
    }
}
