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
    /// The larger of two simulated zones: all nodes except the last.
    LARGER_ZONE,
    /// The leader of the shard with the most acknowledged sends.
    BUSIEST;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
