// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Set;

/// The nodes that should be voters of a shard and hold its replicas, according to the cluster state. Called on the
/// shard's lane.
public interface WantedVoters {
    /// Empty if they are to stay as they are.
    Set<NodeId> wanted();

    /// Whether the member is to have the shard's log.
    boolean keeps(NodeId member);
}
