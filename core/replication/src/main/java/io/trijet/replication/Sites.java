// SPDX-License-Identifier: Apache-2.0
package io.trijet.replication;

import io.trijet.environment.NodeId;
import java.util.List;
import java.util.Set;

/// What the replication of a shard needs to know of where the nodes stand, and tells of this one's disk. Any thread.
public interface Sites {
    /// For a cluster without zones, in which nobody looks for slow nodes.
    Sites NONE = new Sites() {};

    /// The members of each zone, if acknowledgements need two zones; else none.
    default List<Set<NodeId>> acknowledgingZones() {
        return List.of();
    }

    /// Empty if it is not known.
    default String zoneOf(NodeId member) {
        return "";
    }

    /// False for a member outside of the zones that are preferred to lead.
    default boolean isInLeaderZone(NodeId member) {
        return true;
    }

    /// A force that acknowledgements wait for took so long.
    default void forced(long nanos) {}
}
