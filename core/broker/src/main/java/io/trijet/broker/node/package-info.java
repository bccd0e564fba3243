// SPDX-License-Identifier: Apache-2.0
/// Assembles the shards of a node and drives each of them. Start with `ShardAssembly` and `ShardReplica`;
/// `Features` creates all handlers. It imports the packages of all handlers, and only `BrokerNode` imports it.
@NullMarked
package io.trijet.broker.node;

import org.jspecify.annotations.NullMarked;
