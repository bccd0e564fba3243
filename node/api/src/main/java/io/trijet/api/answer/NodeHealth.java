// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The health of a node: the responses under `/health`.
public final class NodeHealth {
    private NodeHealth() {}

    /// Whether the node's event loop is running.
    public record Liveness(boolean alive) {}

    /// Whether clients can send and receive through the node, the reasons if they cannot, and warnings for
    /// operators.
    public record ReadyStatus(boolean ready, List<String> reasons, List<String> warnings) {}
}
