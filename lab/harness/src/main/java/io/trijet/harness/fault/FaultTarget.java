// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import java.util.Locale;

/// The nodes that a fault targets: the current leader of the first shard, the first or second of the other nodes, or
/// all nodes.
public enum FaultTarget {
    LEADER,
    FOLLOWER,
    OTHER_FOLLOWER,
    ALL,
    /// All but the last node.
    LARGER_ZONE,
    /// The leader of the broker name with the most acknowledged sends.
    BUSIEST;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
