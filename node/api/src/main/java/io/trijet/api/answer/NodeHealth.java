// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.List;

/// The health of a node: the responses under `/health`.
public final class NodeHealth {
    private NodeHealth() {}

    /// Whether its event loop runs.
    public record Liveness(boolean alive) {}

    /// Whether clients can send and receive there, why not, and what an operator has to see to.
    public record ReadyStatus(boolean ready, List<String> reasons, List<String> warnings) {}
}
