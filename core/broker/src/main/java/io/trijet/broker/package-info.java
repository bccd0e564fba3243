// SPDX-License-Identifier: Apache-2.0
/// A RocketMQ broker and name server: what answers requests, on top of the logs of the module `shard`.
///
/// Start with `BrokerNode` (one node) and `node.ShardReplica` (one broker name on its lane: log, replication, state,
/// indexes). `request` has a frame decoded and gives it, with an `Exchange`, to the handler registered for its class.
/// The other packages have the handlers, each a `feature.Feature`, and `node` assembles them all.
/// Nothing here knows sockets, files or replication modes.
@NullMarked
package io.trijet.broker;

import org.jspecify.annotations.NullMarked;
