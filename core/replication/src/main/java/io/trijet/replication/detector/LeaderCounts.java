// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import io.trijet.environment.NodeId;

/// The number of the cluster's shards that each member leads, as this node knows it. Thread-safe.
///
/// Clients that fetch a route while one node leads every shard have no alternative broker when that node dies.
public interface LeaderCounts {
    /// Returns true if this node leads too many shards, and this shard is the one to transfer.
    boolean shouldTransfer();

    /// Returns the number of shards that the member leads.
    int of(NodeId member);
}
