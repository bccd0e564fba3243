// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.api;

import io.helidon.webserver.http.ServerRequest;
import io.trijet.harness.bug.Bug;
import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.lab.cluster.ClusterGrowth;
import io.trijet.lab.cluster.Supervisor;
import io.trijet.lab.fault.FaultRequest;
import io.trijet.lab.http.LabProblem;
import io.trijet.lab.http.LabRoutes;
import io.trijet.lab.http.LabServer;
import io.trijet.lab.http.Parameters;
import io.trijet.lab.http.Reply;
import io.trijet.lab.http.Waiting;
import io.trijet.lab.operation.Comparisons;
import io.trijet.lab.operation.Operation;
import io.trijet.lab.operation.Operation.Work;
import io.trijet.lab.operation.Operations;
import io.trijet.lab.operation.StreamedOperation;
import io.trijet.lab.operation.ToolRunner;
import io.trijet.lab.traffic.Traffic;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Mutating endpoints under `/v1`: the functions of `Challenge` for programs, by POST and DELETE.
///
/// Long-running work is an operation. A caller waits for it to finish unless it sets a time limit (`?wait=`).
public record ControlEndpoints(
        ClusterReader cluster,
        ClusterGrowth growth,
        LiveApi live,
        Operations operations,
        ToolRunner tools,
        Comparisons comparisons)
        implements LabServer.Endpoints {
    private static final String WAIT = "wait";
    private static final int DEFAULT_PER_SECOND = 100;
    /// The default number of nodes to add. Two more nodes let the cluster tolerate one more failure.
    private static final int DEFAULT_ADDED = 2;

    private interface NodeAction {
        void on(NodePlan node) throws ClusterException, InterruptedException;
    }

    @Override
    public void register(LabRoutes routes) {
        var supervisor = cluster.supervisor();
        onNode(routes, "start", node -> supervisor.start(List.of(node)));
        onNode(routes, "resume", node -> supervisor.start(List.of(node)));
        onNode(routes, "stop", node -> supervisor.stop(node, Supervisor.How.GRACEFUL));
        onNode(routes, "kill", node -> supervisor.stop(node, Supervisor.How.KILL));
        onNode(routes, "pause", node -> supervisor.stop(node, Supervisor.How.PAUSE));
        slowlyOnNode(routes, "restart", supervisor::restart);
        slowlyOnNode(routes, "drain", cluster.challenge()::drain);
        post(routes, "/v1/nodes", this::add);
        post(routes, "/v1/groups/{group}/promote", this::promote);
        post(routes, "/v1/groups/{group}/transfer", this::transfer);
        post(routes, "/v1/verify", this::verify);
        post(routes, "/v1/messages", this::messages);
        post(routes, "/v1/traffic", this::traffic);
        post(routes, "/v1/bench", this::bench);
        post(routes, "/v1/bugs/{n}", this::bug);
        post(routes, "/v1/stand-still", this::standStill);
        post(routes, "/v1/faults", request -> cluster.faults().inject(FaultRequest.of(Parameters.unchecked(request))));
        delete(routes, "/v1/faults", _ -> healed(cluster.faults().healAll()));
        delete(routes, "/v1/faults/{id}", request -> healed(cluster.faults().heal(named(request, "id"))));
        delete(routes, "/v1/operations/{id}", request -> operations.cancel(named(request, "id")));
    }

    private static String named(ServerRequest request, String part) {
        return request.path().pathParameters().get(part);
    }

    private static void delete(LabRoutes routes, String path, LabRoutes.Action action) {
        routes.delete(path, request -> runChecked(action, request));
    }

    private static void post(LabRoutes routes, String path, LabRoutes.Action action) {
        routes.post(path, request -> runChecked(action, request));
    }

    /// Runs the action, rejecting any query parameter except `wait`. All other parameters belong in the body, and
    /// misplaced ones must not be silently ignored.
    private static Object runChecked(LabRoutes.Action action, ServerRequest request) throws Exception {
        Parameters.ofQuery(request, List.of(WAIT));
        return action.answer(request);
    }

    /// Returns the response body that reports the number of healed faults.
    private static Map<String, Integer> healed(int count) {
        return Map.of("healed", count);
    }

    // ---- Nodes and shards

    private void onNode(LabRoutes routes, String verb, NodeAction action) {
        post(routes, "/v1/nodes/{node}/" + verb, request -> {
            var node = node(request);
            action.on(node);
            return live.node(node);
        });
    }

    private void slowlyOnNode(LabRoutes routes, String verb, NodeAction action) {
        post(routes, "/v1/nodes/{node}/" + verb, request -> {
            var node = node(request);
            return operate(request, verb, verb + " " + node.name(), _ -> {
                action.on(node);
                return live.node(node);
            });
        });
    }

    private Object add(ServerRequest request) throws InterruptedException {
        int count =
                Parameters.ofBody(request, "count").number("count", DEFAULT_ADDED, 1, ClusterPlan.MAXIMUM_NODES - 1);
        return operate(
                request,
                "add-nodes",
                "adding " + (count == 1 ? "a node" : count + " nodes"),
                progress -> growth.add(count, progress));
    }

    private NodePlan node(ServerRequest request) {
        Parameters.ofBody(request);
        return cluster.supervisor().node(named(request, "node"));
    }

    private Object promote(ServerRequest request) throws InterruptedException {
        var given = Parameters.ofBody(request, "node", "acceptDataLoss");
        return cluster.challenge()
                .promote(given.requiredText("node", "n1"), brokerName(request), given.flag("acceptDataLoss", false));
    }

    private Object transfer(ServerRequest request) throws InterruptedException {
        var node = Parameters.ofBody(request, "node").requiredText("node", "n1");
        return cluster.challenge().transfer(node, Optional.of(brokerName(request)));
    }

    private String brokerName(ServerRequest request) throws InterruptedException {
        return cluster.observer().requireStarted().requireShard(named(request, "group"));
    }

    // ---- Messages

    private Object verify(ServerRequest request) throws InterruptedException {
        Parameters.ofBody(request);
        return operate(request, "verify", "reading every acknowledged message back from every replica", progress -> {
            progress.measuredBy(cluster.evidence()::verifiedPercent);
            return cluster.challenge().verifyData();
        });
    }

    private Object messages(ServerRequest request) throws InterruptedException {
        var given = Parameters.ofBody(request, "count", "size");
        int count = ChallengeEndpoints.count(given);
        int size = ChallengeEndpoints.size(given);
        return operate(
                request,
                "messages",
                "sending " + count + " messages of " + size + " bytes",
                progress -> cluster.challenge().sendMessage(count, size, sender -> {
                    progress.onCancel(sender::stop);
                    progress.measuredBy(() -> (int) (sender.begun() * 100 / count));
                }));
    }

    private Object traffic(ServerRequest request) {
        var given = Parameters.ofBody(request, "perSecond", "size");
        int perSecond = given.number("perSecond", DEFAULT_PER_SECOND, 0, Traffic.MAXIMUM_PER_SECOND);
        var options = new Traffic.Options(perSecond, ChallengeEndpoints.size(given));
        if (perSecond > 0) cluster.observer().requireRunning();
        cluster.evidence().traffic().set(options);
        return options;
    }

    // ---- Temporary clusters

    private Object bench(ServerRequest request) throws InterruptedException {
        var given = Parameters.ofBody(request, "modes", "messages", "size", "crash");
        var modes = given.texts("modes", List.of("single", "async", "sync", "dledger")).stream()
                .map(mode -> ClusterMode.parse(mode).word())
                .toList();
        var options = ChallengeEndpoints.comparison(modes, given);
        return operate(request, "bench", options.describe(), progress -> {
            var report = comparisons.report().toAbsolutePath().toString();
            var result = tools.compare(options, options.arguments("--report", report), progress, _ -> {});
            comparisons.keep(new Comparisons.Kept(System.currentTimeMillis(), result));
            return result;
        });
    }

    /// Runs the demonstration of the classic replication bug whose number is in the request. It shows the failure,
    /// and then the configuration that avoids it.
    private Object bug(ServerRequest request) throws InterruptedException {
        Parameters.ofBody(request);
        var number = named(request, "n");
        var bug = Arrays.stream(Bug.values())
                .filter(one -> Integer.toString(one.number()).equals(number))
                .findFirst()
                .orElseThrow(() ->
                        new LabProblem(404, "unknown bug " + number, "bugs are numbered 1 to " + Bug.values().length));
        return operate(
                request,
                "bug-" + bug.number(),
                bug.lesson().question(),
                progress -> tools.show(bug, progress, _ -> {}));
    }

    /// Stops the lab's nodes, and restarts them when the caller closes the connection. Commands that start their
    /// own clusters use this to free the CPU.
    private Object standStill(ServerRequest request) {
        Parameters.ofBody(request);
        return new StreamedOperation(
                operations,
                "stand-still",
                "your nodes are stopped while another command runs its own clusters",
                (_, listener) -> tools.standStill(listener));
    }

    /// Starts an operation, and returns its result if it finishes within the caller's `wait` time. Otherwise
    /// responds with 202 and the running operation.
    private Object operate(ServerRequest request, String kind, String text, Work work) throws InterruptedException {
        var timeout = Waiting.parse(request.query().first(WAIT).asOptional());
        var begun = operations.start(kind, text, work);
        var now = operations.await(begun.id(), timeout);
        if (now.state() == Operation.State.RUNNING) return Reply.accepted(now);
        var result = now.result();
        return result == null ? now : result;
    }
}
