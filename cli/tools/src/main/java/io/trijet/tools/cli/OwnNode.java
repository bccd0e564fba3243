// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.OwnAddresses;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.net.URI;
import java.util.List;

/// The only node that runs on this machine, for commands that are given no node.
final class OwnNode {
    private OwnNode() {}

    /// Returns the name of the node that runs on this machine. Throws a usage error unless there is exactly one.
    static String among(List<ClusterStatus.Node> nodes) throws Failure {
        var here = nodes.stream()
                .filter(node -> OwnAddresses.has(URI.create(node.http()).getHost()))
                .map(ClusterStatus.Node::node)
                .toList();
        if (here.size() == 1) return here.getFirst();
        throw new Failure(
                ExitCode.USAGE,
                here.isEmpty()
                        ? "no node is responding on this machine"
                        : "this machine has more than one node: " + String.join(", ", here),
                "specify the node");
    }
}
