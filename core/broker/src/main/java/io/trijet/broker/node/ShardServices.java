// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.node;

import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.leader.ShardLeadership;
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
        TrafficCounters traffic) {}
