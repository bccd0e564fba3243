// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// What a load balancer needs to know of one node: the answer of `GET /v1/balancer`.
///
/// `members` are all nodes of the cluster; `http` is where this one answers health checks, as a URL.
public record BalancerTargets(
        String node, List<String> members, String publicHost, boolean proxyProtocol, String http, List<Port> ports) {
    /// `name` is the same on every node. `brokerName` is empty unless the port is best served by that one's leader.
    public record Port(String name, String brokerName, int publicPort, String target) {}
}
