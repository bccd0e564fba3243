// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A client for the routes under `/v1/console` of one responding node, so that commands can use the console's views and
/// actions.
record ConsoleClient(HttpApi node) implements AutoCloseable {
    private static final String PATH = "/v1/console/";
    private static final Duration TIMEOUT = Duration.ofSeconds(35);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

    static ConsoleClient of(CommandContext context) throws Failure, InterruptedException {
        var nodes = context.nodes();
        try {
            for (var node : nodes.all())
                if (Nodes.status(node.http()).isPresent()) return new ConsoleClient(new HttpApi(node.http()));
        } catch (Failure e) {
            if (e.code() != ExitCode.REJECTED) throw e;
            return forRestrictedUser(context).orElseThrow(() -> e);
        }
        throw new Failure(ExitCode.UNREACHABLE, "no node is responding", "trijet status shows why");
    }

    /// Connects to the first configured node that accepts the user. This serves users who lack permission to view
    /// the cluster, and so cannot list its nodes.
    private static Optional<ConsoleClient> forRestrictedUser(CommandContext context)
            throws Failure, InterruptedException {
        for (var url : context.cluster().nodes().stream().flatMap(List::stream).toList()) {
            var node = new HttpApi(url);
            try {
                node.get(PATH + "access", PROBE_TIMEOUT);
                return Optional.of(new ConsoleClient(node));
            } catch (Failure _) {
                node.close();
            }
        }
        return Optional.empty();
    }

    <T> T get(String name, Map<String, String> query, Class<T> type) throws Failure, InterruptedException {
        return node.get(path(name, query), type, TIMEOUT);
    }

    <T> T post(String name, Object body, Class<T> type) throws Failure, InterruptedException {
        return node.post(PATH + name, body, type, TIMEOUT);
    }

    void post(String name, Object body) throws Failure, InterruptedException {
        node.post(PATH + name, body, TIMEOUT);
    }

    /// Opens a client, sends one GET request, and closes the client.
    static <T> T get(CommandContext context, String name, Map<String, String> query, Class<T> type)
            throws Failure, InterruptedException {
        try (var console = of(context)) {
            return console.get(name, query, type);
        }
    }

    private static String path(String name, Map<String, String> query) {
        return query.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&", PATH + name + "?", ""));
    }

    @Override
    public void close() {
        node.close();
    }
}
