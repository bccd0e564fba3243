// SPDX-License-Identifier: Apache-2.0
/// The leaders of all shards (`ShardLeaders`), and how many shards a node should lead (`LeaderShare`).
@NullMarked
package io.trijet.cluster.leader;

import org.jspecify.annotations.NullMarked;
