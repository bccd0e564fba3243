// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.cluster.Leaders;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.rounds.RepeatedTask;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/// The health checks of the HAProxy configuration that `trijet balancer` generates: each route of each node on a new
/// connection every 500 ms, which is also the timeout. Thread-safe.
final class BalancerChecks implements AutoCloseable {
    private static final int INTERVAL_MILLIS = 500;
    private static final String CLIENTS = "/health/clients";
    private static final String LIVE = "/health/live";
    private static final String LEADER = "/health/leader/";

    private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] (\\d{3})");

    private final List<RepeatedTask> tasks = new ArrayList<>();
    private final LongAdder count = new LongAdder();
    private final Map<String, Long> failures = new ConcurrentSkipListMap<>();

    private BalancerChecks() {}

    /// Starts polling every node's health endpoints, as a load balancer would. `leaders` maps each shard to its
    /// leader, the only node that must respond to that shard's leader check with status 200.
    static BalancerChecks start(List<NodePlan> nodes, Map<String, Leaders.Leader> leaders) {
        var checks = new BalancerChecks();
        for (var node : nodes) {
            // To HAProxy, 404 means that the node is healthy but accepts no new clients.
            checks.repeat(node, CLIENTS, status -> status == 200 || status == 404);
            checks.repeat(node, LIVE, status -> status == 200);
            leaders.forEach((name, leader) -> checks.repeat(
                    node,
                    LEADER + name,
                    status -> status == 200 || !leader.node().equals(node)));
        }
        return checks;
    }

    private void repeat(NodePlan node, String route, IntPredicate passes) {
        var task = RepeatedTask.withFixedDelay(Duration.ofMillis(INTERVAL_MILLIS), "health-check", () -> {
            var failure = check(node, route, passes);
            if (Thread.interrupted()) throw new InterruptedException();
            count.increment();
            failure.ifPresent(cause -> failures.merge(route + ": " + cause, 1L, Long::sum));
        });
        tasks.add(task);
        task.start();
    }

    /// Runs one health check. Returns the reason if it failed, and otherwise empty.
    private static Optional<String> check(NodePlan node, String route, IntPredicate passes) {
        try (var socket = new Socket()) {
            socket.setSoTimeout(INTERVAL_MILLIS);
            socket.connect(new InetSocketAddress(InetAddress.getByName(node.host()), node.http()), INTERVAL_MILLIS);
            socket.getOutputStream().write(("GET " + route + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            var response =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
            var line = STATUS_LINE.matcher(String.valueOf(response.readLine()));
            if (!line.lookingAt()) return Optional.of("no response");
            return passes.test(Integer.parseInt(line.group(1)))
                    ? Optional.empty()
                    : Optional.of("status " + line.group(1));
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /// Returns the numbers of health checks and failures. Returns empty if no check ran, for example because the
    /// cluster is not Trijet.
    Optional<OverloadStep.Health> result() {
        return count.sum() == 0
                ? Optional.empty()
                : Optional.of(new OverloadStep.Health(count.sum(), new TreeMap<>(failures)));
    }

    @Override
    public void close() {
        tasks.forEach(RepeatedTask::close);
    }
}
