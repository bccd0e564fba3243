// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.harness.rounds.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;

/// Checks that a port is free before a process fails to bind it.
public final class FreePorts {
    private static final Duration POLL = Duration.ofMillis(50);

    private FreePorts() {}

    /// Throws if a port of `node` is in use. The error names the port, its purpose and a remedy.
    public static void requireFree(NodePlan node) throws ClusterException {
        for (var port : node.ports().entrySet()) requireFree(node.host(), port.getKey(), port.getValue());
    }

    /// Waits until all ports of `node` are free, for example while its previous process exits. Throws on timeout.
    public static void awaitFree(NodePlan node, Duration timeout) throws ClusterException, InterruptedException {
        Polling.retry(timeout, POLL, () -> requireFree(node));
    }

    /// Waits until the port is free. Throws on timeout.
    public static void awaitFree(int port, String purpose, Duration timeout)
            throws ClusterException, InterruptedException {
        Polling.retry(timeout, POLL, () -> requireFree(port, purpose));
    }

    public static void requireFree(int port, String purpose) throws ClusterException {
        requireFree(NodePlan.HOST, port, purpose);
    }

    private static void requireFree(String host, int port, String purpose) throws ClusterException {
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getByName(host), port));
        } catch (IOException e) {
            throw new ClusterException(
                    "port " + port + " (" + purpose + ") is in use",
                    "stop the process that listens on it (`ss -ltnp 'sport = :" + port + "'` or `lsof -i :" + port
                            + "` shows it), or use other ports: --first-port 20000",
                    e);
        }
    }
}
