// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.fault;

import java.util.Locale;

/// Nodes that a fault strikes: who leads the first group then, the first or the second of the others, or all at once.
public enum FaultTarget {
    LEADER,
    FOLLOWER,
    OTHER_FOLLOWER,
    ALL,
    /// All but the last node.
    LARGER_ZONE,
    /// The leader of the broker name that has acknowledged most.
    BUSIEST;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
