// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.api;

import io.trijet.harness.bug.Bug;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.evidence.MessageBody;
import io.trijet.lab.cluster.Challenge;
import io.trijet.lab.cluster.ClusterObserver;
import io.trijet.lab.cluster.Supervisor;
import io.trijet.lab.http.LabRoutes;
import io.trijet.lab.http.LabServer;
import io.trijet.lab.http.LineStream;
import io.trijet.lab.http.Parameters;
import io.trijet.lab.http.Reply;
import io.trijet.lab.operation.BenchmarkOutput;
import io.trijet.lab.operation.ComparisonOptions;
import io.trijet.lab.operation.Operations;
import io.trijet.lab.operation.StreamedOperation;
import io.trijet.lab.operation.ToolRunner;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The endpoints of level 14, all GET. Validates their parameters and delegates to `Challenge`.
public record ChallengeEndpoints(Challenge challenge, ClusterObserver observer, Operations operations, ToolRunner tools)
        implements LabServer.Endpoints {
    public static final String PREFIX = "/challenge/level14/";

    private static final Set<String> READING = Set.of("syncProgress", "leaderStatus", "verifyData");
    private static final int MAXIMUM_COUNT = 1_000_000;
    private static final int MAXIMUM_SIZE = 4_000_000;
    private static final int DEFAULT_COUNT = 1_000;
    private static final int DEFAULT_SIZE = 1_024;

    /// The maximum number of messages in a benchmark, which keeps them all on disk until it ends.
    private static final int BENCHMARK_MAXIMUM_MESSAGES = 10_000_000;
    private static final int BENCHMARK_MESSAGES = 1_000_000;

    /// The broker name that `promote` applies to. Modes with promotion have only one shard.
    private static final String FIRST_BROKER_NAME = ClusterShape.of(ClusterMode.SYNC, ClusterPlan.Flush.SYNC)
            .brokerNames()
            .getFirst();

    private interface Action {
        Object run(Parameters given) throws Exception;
    }

    @Override
    public void register(LabRoutes routes) {
        get(routes, "startMaster", given -> challenge.startMaster(mode(given)), "mode");
        get(routes, "startSlave", given -> challenge.startSlave(slaves(given)), "count");
        get(routes, "sendMessage", given -> challenge.sendMessage(count(given), size(given), _ -> {}), "count", "size");
        get(routes, "syncProgress", _ -> challenge.syncProgress());
        get(routes, "stopMaster", given -> challenge.stopMaster(given.constant("how", Supervisor.How.KILL)), "how");
        get(routes, "leaderStatus", _ -> challenge.leaderStatus());
        get(
                routes,
                "promote",
                given -> challenge.promote(
                        given.requiredText("node", "n1"), FIRST_BROKER_NAME, given.flag("acceptDataLoss", false)),
                "node",
                "acceptDataLoss");
        get(
                routes,
                "transfer",
                given -> challenge.transfer(given.requiredText("node", "n1"), brokerName(given)),
                "node",
                "group");
        get(routes, "verifyData", _ -> challenge.verifyData());
        get(routes, "benchmark", this::benchmark, "mode", "messages", "size", "crash", "format");
        get(routes, "bug", this::bug, "n");
    }

    private static void get(LabRoutes routes, String name, Action action, String... parameters) {
        var known = Set.of(parameters);
        routes.getToRun(
                PREFIX + name, !READING.contains(name), request -> action.run(Parameters.ofQuery(request, known)));
    }

    private static Optional<ClusterMode> mode(Parameters given) {
        return given.text("mode").map(ClusterMode::parse);
    }

    private static int slaves(Parameters given) {
        return given.number("count", ClusterPlan.MAXIMUM_NODES, 1, ClusterPlan.MAXIMUM_NODES);
    }

    /// Returns the parameter `count`: the number of messages to send.
    static int count(Parameters given) {
        return given.number("count", DEFAULT_COUNT, 1, MAXIMUM_COUNT);
    }

    /// Returns the parameter `size`: the bytes per message.
    static int size(Parameters given) {
        return given.number("size", DEFAULT_SIZE, MessageBody.MINIMUM_BYTES, MAXIMUM_SIZE);
    }

    static ComparisonOptions comparison(List<String> modes, Parameters given) {
        int messages = given.number("messages", BENCHMARK_MESSAGES, 1, BENCHMARK_MAXIMUM_MESSAGES);
        return new ComparisonOptions(modes, messages, size(given), given.flag("crash", true));
    }

    private Optional<String> brokerName(Parameters given) throws InterruptedException {
        var name = given.text("group");
        if (name.isPresent()) observer.requireStarted().requireShard(name.get());
        return name;
    }

    /// Runs a benchmark like `/v1/bench`, but cancels it when the caller disconnects.
    private Reply benchmark(Parameters given) {
        var options = comparison(List.of(mode(given).orElse(ClusterMode.RAFT).word()), given);
        var format = LineStream.Format.parse(given.text("format").orElse("json"));
        return new StreamedOperation(operations, "bench", options.describe(), format, (progress, listener) -> {
            var output = new BenchmarkOutput(options, format, listener);
            return tools.compare(options, options.arguments("--no-report"), progress, output);
        });
    }

    private Reply bug(Parameters given) {
        var bug = Bug.of(given.number("n", 1, 1, Bug.values().length));
        return new StreamedOperation(
                operations,
                "bug-" + bug.number(),
                bug.lesson().question(),
                (progress, listener) -> tools.show(bug, progress, listener));
    }
}
