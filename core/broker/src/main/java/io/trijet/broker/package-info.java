// SPDX-License-Identifier: Apache-2.0
/// A RocketMQ broker and name server: the request handlers, built on the logs of the `shard` module.
///
/// Start with `BrokerNode` (one node) and `node.ShardReplica` (one shard on its lane: log, replication, state,
/// indexes). `request` decodes a frame and passes it, with an `Exchange`, to the handler registered for its class. The
/// other packages contain the handlers, each a `feature.Feature`, and `node` assembles them. Nothing here depends on
/// sockets, files or replication modes.
@NullMarked
package io.trijet.broker;

import org.jspecify.annotations.NullMarked;
