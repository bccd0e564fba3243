// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Set;

/// The nodes that should be voters of a shard and hold its replicas, according to the cluster state. Called on the
/// shard's lane.
public interface WantedVoters {
    /// Nobody ever changed them.
    WantedVoters AS_FORMED = Set::of;

    /// Empty if they are to stay as they are.
    Set<NodeId> wanted();

    /// Whether the member is to have the shard's log.
    default boolean keeps(NodeId member) {
        return true;
    }
}
