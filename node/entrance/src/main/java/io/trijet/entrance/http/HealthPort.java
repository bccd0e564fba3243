// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.HttpRouting;
import io.trijet.environment.Address;
import io.trijet.environment.Meter;
import io.trijet.http.HttpConnections;
import io.trijet.runtime.metrics.ServerMetric;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/// The port `health-listen`: `/health/live` and `/health/ready` in plain HTTP and without authentication.
///
/// It returns a status code and no body, so it exposes nothing about the cluster. It is for probes that can present
/// neither a user nor a certificate to the control API, such as those of Kubernetes.
public final class HealthPort implements AutoCloseable {
    private final HttpConnections connections;
    private final WebServer server;

    public HealthPort(Address listen, NodeQueries queries, Meter meter) throws IOException {
        var builder = WebServer.builder()
                .address(ControlApi.resolved(listen, "health-listen"))
                .port(listen.port())
                .shutdownHook(false)
                .maxPayloadSize(0)
                .routing(routing -> {
                    route(routing, "/health/live", queries::isAlive);
                    route(routing, "/health/ready", queries::isReady);
                });
        connections = HttpConnections.of(
                builder,
                HttpConnections.Limits.standard(ControlApi.MAX_CONNECTIONS),
                () -> meter.add(ServerMetric.HTTP_CONNECTIONS_SLOW, 1));
        server = builder.build().start();
        // If Helidon cannot bind the port, it logs the error and stops without throwing.
        if (!server.isRunning()) {
            connections.close();
            throw new IOException("cannot listen for probes on " + listen + " (health-listen): is the port in use?");
        }
    }

    private static void route(HttpRouting.Builder routing, String path, BooleanSupplier isHealthy) {
        ControlApi.get(
                routing,
                path,
                (_, response) ->
                        response.status(isHealthy.getAsBoolean() ? 200 : 503).send());
    }

    @Override
    public void close() {
        server.stop();
        connections.close();
    }
}
