// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.balancer;

import io.trijet.api.answer.BalancerTargets;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// One node behind the built-in load balancer: its health, its ports, and the connections to it. Thread-safe.
final class Backend {
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(500);
    private static final int FAILURES_UNTIL_DOWN = 3;
    private static final int AVOIDED_STATUS = 404;

    /// The health states of a node, from best to worst.
    enum State {
        UP,
        AVOIDED,
        DOWN
    }

    private final NodePlan node;
    private final NodeApiClient http;
    private final Set<SocketPair> connections = ConcurrentHashMap.newKeySet();
    private volatile State state = State.DOWN;
    private volatile List<BalancerTargets.Port> ports = List.of();
    /// The number of consecutive failed health checks. Owned by the health check thread.
    private int failures;

    Backend(NodePlan node, NodeApiClient http) {
        this.node = node;
        this.http = http;
    }

    State state() {
        return state;
    }

    List<BalancerTargets.Port> ports() {
        return ports;
    }

    Set<SocketPair> connections() {
        return connections;
    }

    /// Runs a health check and returns whether it passed. Closes the connections to a node that is down, so that
    /// the clients of a hung node can reconnect elsewhere.
    boolean check() throws InterruptedException {
        int status = status("/health/clients");
        boolean isUp = status == 200 || status == AVOIDED_STATUS;
        failures = isUp ? 0 : Math.min(failures + 1, FAILURES_UNTIL_DOWN);
        if (isUp) state = status == 200 ? State.UP : State.AVOIDED;
        if (failures == FAILURES_UNTIL_DOWN) {
            state = State.DOWN;
            connections.forEach(SocketPair::close);
        }
        return isUp;
    }

    /// Queries the node for its ports. Keeps the known ports if the request fails.
    void learnPorts(OneAddress address) throws InterruptedException {
        try {
            ports = address.targetsOf(node, http).ports();
        } catch (IOException | NodeApiClient.Rejected _) {
            // The request is retried after a later health check.
        }
    }

    boolean leads(String brokerName) throws InterruptedException {
        return state == State.UP && status("/health/leader/" + brokerName) == 200;
    }

    /// Returns the HTTP status of a GET request for `path`, or 0 if the node does not respond.
    private int status(String path) throws InterruptedException {
        try {
            http.get(node, path, RESPONSE_TIMEOUT);
            return 200;
        } catch (NodeApiClient.Rejected e) {
            return e.status();
        } catch (IOException _) {
            return 0;
        }
    }
}
