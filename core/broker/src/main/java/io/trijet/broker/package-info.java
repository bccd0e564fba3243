// SPDX-License-Identifier: Apache-2.0
/// A RocketMQ broker: the handlers for messages, consumers and queries, and the assembly of a node.
///
/// Start with `BrokerNode` (one node) and `node.ShardReplica` (one shard on its lane: log, replication, state,
/// indexes). `request` passes a request, with an `Exchange`, to the handler registered for its class. Most other
/// packages contain handlers, each a `shard.feature.Feature`, and `node` assembles them with those of the `controller`
/// module.
@NullMarked
package io.trijet.broker;

import org.jspecify.annotations.NullMarked;
