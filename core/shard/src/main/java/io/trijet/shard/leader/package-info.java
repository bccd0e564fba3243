// SPDX-License-Identifier: Apache-2.0
/// The leaders of the shards, and how many shards a node should lead. Start with `ShardLeadership` (this shard) and
/// `ShardLeaders` (all shards). Elections belong to replication, not to this package.
@NullMarked
package io.trijet.shard.leader;

import org.jspecify.annotations.NullMarked;
