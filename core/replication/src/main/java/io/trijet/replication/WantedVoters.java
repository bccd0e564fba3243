// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Set;

/// The nodes that should be voters of a shard and hold its replicas, according to the cluster state. Called on the
/// shard's lane.
public interface WantedVoters {
    /// Returns the desired voters; empty if the voters should not change.
    Set<NodeId> wanted();

    /// Returns true if the member should hold a replica of the shard.
    boolean keeps(NodeId member);
}
