// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.ServerConnectionException;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.AnswerJson;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.http.AccessRule;
import io.trijet.http.Callers;
import io.trijet.http.HttpConnections;
import io.trijet.http.RequestSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lab's HTTP server: checks access, and writes responses and errors. The handlers are elsewhere.
public final class LabServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LabServer.class);
    private static final int REQUEST_BYTES = 1 << 20;
    private static final int MAX_CONNECTIONS = 512;

    private final WebServer server;
    private final HttpConnections connections;

    /// A set of endpoints that registers its routes with the server.
    public interface Endpoints {
        void register(LabRoutes routes);
    }

    private LabServer(WebServer server, HttpConnections connections) {
        this.server = server;
        this.connections = connections;
    }

    public static LabServer start(ListenAddress entrance, LabAccess.Users users, int port, Endpoints... endpoints)
            throws ClusterException {
        var access = new LabAccess(entrance, users);
        var callers = Callers.ofThisProcess();
        var routing = HttpRouting.builder();
        var routes = new LabRoutes(routing);
        routing.addFilter((chain, request, response) -> {
            boolean isChange = routes.isChange(request.prologue().method(), request.path());
            var rejection = access.rejection(new LabAccess.Call(
                    callers.isLocal(request),
                    RequestSource.of(request),
                    request.path().path(),
                    isChange,
                    request.headers().first(HeaderNames.AUTHORIZATION).orElse("")));
            if (rejection.isEmpty()) chain.proceed();
            else reject(response, rejection.get());
        });
        for (var each : endpoints) each.register(routes);
        routing.any((request, response) -> reject(routes, entrance.url(port), request, response));
        var builder = WebServer.builder()
                .host(entrance.host())
                .port(port)
                .shutdownHook(false)
                .maxPayloadSize(REQUEST_BYTES)
                .routing(routing);
        var connections = HttpConnections.of(
                builder,
                HttpConnections.Limits.standard(MAX_CONNECTIONS),
                () -> LOG.debug("disconnected a stalled client"));
        var server = builder.build().start();
        // A listener that could not bind is only logged by the library, which then stops again.
        if (server.isRunning()) return new LabServer(server, connections);
        connections.close();
        throw new ClusterException(
                "the lab cannot listen on " + entrance.host() + ":" + port,
                "--listen must be an address of this machine, and the port must be free");
    }

    /// Rejects a request that matches no route: 404 for an unknown path, 405 for an unsupported method.
    private static void reject(LabRoutes routes, String url, ServerRequest request, ServerResponse response) {
        var method = request.prologue().method().text();
        var path = request.path().path();
        var allowed = routes.methods(request.path());
        if (allowed.isEmpty()) {
            var hint = "curl " + url + "/ lists the endpoints";
            problem(response, new LabProblem(404, "nothing at " + method + " " + path, hint));
            return;
        }
        response.header(HeaderNames.ALLOW, String.join(", ", allowed).replaceFirst("\\bGET\\b", "GET, HEAD"));
        problem(
                response,
                new LabProblem(
                        405,
                        path + " does not accept " + method + ", only " + String.join(" and ", allowed),
                        "curl -X " + allowed.getFirst() + " " + url + path));
    }

    private static void reject(ServerResponse response, AccessRule.Rejection rejection) {
        if (rejection.status() == 401) response.header(HeaderNames.WWW_AUTHENTICATE, "Basic realm=\"Trijet lab\"");
        problem(response, new LabProblem(rejection.status(), rejection.why(), rejection.hint()));
    }

    /// Runs the action, and responds with its result or error. JSON bodies end with a newline.
    static void answer(ServerRequest request, ServerResponse response, LabRoutes.Action action) {
        try {
            var answer = action.answer(request);
            if (answer instanceof Reply reply) reply.write(response);
            else Reply.send(response, 200, "application/json", AnswerJson.text(answer) + "\n");
        } catch (ServerConnectionException e) {
            LOG.debug("client disconnected before the response reason={}", e.getMessage());
        } catch (Exception e) { // The client needs a response to any failure.
            if (e instanceof InterruptedException) Thread.currentThread().interrupt();
            problem(response, LabProblem.of(e));
        }
    }

    private static void problem(ServerResponse response, LabProblem problem) {
        var text = AnswerJson.text(problem.page("")) + "\n";
        Reply.send(response, problem.status(), "application/problem+json", text);
    }

    @Override
    public void close() {
        server.stop();
        connections.close();
    }
}
