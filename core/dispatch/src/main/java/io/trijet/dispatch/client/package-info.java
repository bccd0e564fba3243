// SPDX-License-Identifier: Apache-2.0
/// The clients that are connected to this node and to others, and the producer and consumer groups they belong to.
/// Kept in memory only: nothing here reads the log or the replicated state.
///
/// Start with `ClientRegistry` (the clients of this node). `RemoteClients` holds those of the other nodes,
/// `ClusterClients` combines them, and `SharedMemberships` publishes them to all shards of the node.
@NullMarked
package io.trijet.dispatch.client;

import org.jspecify.annotations.NullMarked;
