// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.Set;

/// Which nodes are to vote in a shard, and have its log, as the cluster's state says it. Asked on the shard's lane.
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
