// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/// The status of a node: the response of `GET /v1/node`.
public record NodeStatus(
        String node,
        String cluster,
        String clusterId,
        String mode,
        String flush,
        long pid,
        String version,
        String startedAt,
        String role,
        boolean serving,
        String doors,
        Optional<String> shutBecause,
        Map<String, String> addresses,
        Map<String, String> members,
        Map<String, Long> refusedSends) {
    private static final String OPEN = "open";

    /// Returns the value of the `doors` field: `open` if the node accepts clients, otherwise `shut`.
    public static String doors(boolean areOpen) {
        return areOpen ? OPEN : "shut";
    }

    /// Parses a response; empty if it is not a node's status.
    public static Optional<NodeStatus> of(JsonNode answer) {
        return Optional.of(AnswerJson.read(answer, NodeStatus.class))
                .filter(status -> !status.node().isEmpty());
    }

    /// Returns whether the node has started and accepts clients.
    public boolean acceptsClients() {
        return serving && doors.equals(OPEN);
    }
}
