// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication.detector;

import io.trijet.environment.NodeId;

/// Number of the cluster's shards that each member leads, as this node knows it. Any thread.
///
/// Clients that ask for a route while one node leads everything have nowhere else to go when it dies.
public interface LeaderCounts {
    /// This node leads more shards than it should, and this one is the one to go.
    boolean isTooMuch();

    /// How many shards the member leads.
    int of(NodeId member);
}
