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

    /// The word for whether clients are let in.
    public static String doors(boolean areOpen) {
        return areOpen ? OPEN : "shut";
    }

    /// Empty if the answer is not a node's.
    public static Optional<NodeStatus> of(JsonNode answer) {
        return Optional.of(AnswerJson.read(answer, NodeStatus.class))
                .filter(status -> !status.node().isEmpty());
    }

    /// True once it has started, while it lets clients in.
    public boolean letsClientsIn() {
        return serving && doors.equals(OPEN);
    }
}
