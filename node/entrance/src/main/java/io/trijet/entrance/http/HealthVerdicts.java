// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.entrance.health.HealthPort;
import io.trijet.runtime.FailedRequests;
import java.util.List;
import java.util.Map;

/// The routes of the health port. They have the status codes of the same routes of the control API, and wait for no
/// event loop. Thread-safe.
public record HealthVerdicts(NodeQueries queries, FailedRequests failedRequests) implements HealthPort.Checks {
    /// The readiness probe of a pod. Older versions ignore the parameter, and answer as for `/health/ready`.
    static final String POD_READINESS = "/health/ready;exclude=leaderless";

    private static final String LEADER = "/health/leader/";

    @Override
    public int status(String path, Map<String, List<String>> parameters) {
        try {
            return route(path, parameters);
        } catch (RuntimeException | AssertionError e) {
            failedRequests.report("health check", e);
            return 500;
        }
    }

    private int route(String path, Map<String, List<String>> parameters) {
        if (path.startsWith(LEADER))
            return queries.leaderVerdict(path.substring(LEADER.length()))
                    .status()
                    .httpCode();
        return switch (path) {
            case "/health/live" -> queries.wasAliveRecently() ? 200 : 503;
            case "/health/ready" -> {
                boolean isPodProbe =
                        parameters.getOrDefault("exclude", List.of()).contains("leaderless");
                boolean isReady = isPodProbe ? queries.podVerdict().isUp() : queries.isReady();
                yield isReady ? 200 : 503;
            }
            case "/health/clients" ->
                queries.clientsVerdict(name -> parameters.getOrDefault(name, List.of()))
                        .status()
                        .httpCode();
            default -> 404;
        };
    }
}
