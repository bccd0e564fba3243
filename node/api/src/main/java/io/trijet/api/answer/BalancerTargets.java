// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// What a load balancer needs to know about one node: the response of `GET /v1/balancer`.
///
/// `members` are all nodes of the cluster; `http` is the URL at which this node serves health checks.
public record BalancerTargets(
        String node, List<String> members, String publicHost, boolean proxyProtocol, String http, List<Port> ports) {
    /// `name` is the same on every node. `brokerName` is empty unless the port is best served by that one's leader.
    public record Port(String name, String brokerName, int publicPort, String target) {}
}
