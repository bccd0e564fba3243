// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.day;

import io.trijet.harness.balancer.OneAddress;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.PortBlock;
import io.trijet.harness.cluster.PortPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/// The ports that a day needs besides those of its first nodes: HAProxy's, and the client ports of all broker names but
/// the first, so that nodes and broker names can be added.
record DayPorts(PortBlock balancer, PortBlock brokerNames) implements AutoCloseable {
    private static final int MAX_NODES = 5;

    static DayPorts claim() throws ClusterException {
        var balancer = PortBlock.claim();
        try {
            return new DayPorts(balancer, PortBlock.claim());
        } catch (ClusterException e) {
            balancer.close();
            throw e;
        }
    }

    OneAddress address() {
        return OneAddress.startingAt(balancer.first());
    }

    /// Returns the value of `group-ports` for a node.
    String groupPorts(int node) {
        return PortPlan.startingAt(brokerNames.first()).shards(node, ClusterShape.SHARDS_OF_ANY_SIZE).stream()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
    }

    /// Returns the configuration keys that make the nodes use these ports.
    Map<String, String> settings() {
        var settings = new HashMap<>(address().settings());
        for (int node = 0; node < MAX_NODES; node++) settings.put("group-ports@n" + node, groupPorts(node));
        return settings;
    }

    @Override
    public void close() {
        balancer.close();
        brokerNames.close();
    }
}
