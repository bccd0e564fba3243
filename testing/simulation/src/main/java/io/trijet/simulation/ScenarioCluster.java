// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.Metric;
import io.trijet.environment.NodeId;
import io.trijet.grpc.wire.Code;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.simulation.checker.QueueId;
import io.trijet.simulation.checker.Violation;
import io.trijet.world.World;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The cluster of a `ScenarioRun`, with the steps that scenarios share. The world advances while a step waits, so steps
/// are called from outside its events.
final class ScenarioCluster {
    private static final long TIMEOUT_NANOS = 90 * RunPlan.SECOND;

    final SimulatedCluster cluster;
    final World world;
    final RandomGenerator chance;

    private final Consumer<Violation> violated;
    private final LivenessChecks demands;
    private final MemoryWatcher memory;

    ScenarioCluster(SimulatedCluster cluster, Consumer<Violation> violated) {
        this.cluster = cluster;
        this.violated = violated;
        world = cluster.world();
        chance = world.random("scenario");
        demands = new LivenessChecks(cluster);
        memory = new MemoryWatcher(cluster, violated);
    }

    void form() throws IOException {
        cluster.format();
        start();
    }

    /// Starts the formatted nodes.
    void start() {
        cluster.start();
        memory.start();
        awaitHealthy();
    }

    /// Creates a topic with one queue, and consumer groups, on every shard.
    void create(String topic, String attributes, String... groups) {
        var caller = new SimulatedClient(cluster, new NodeId("setup"));
        var setup = new TopicSetup(
                caller, List.of(topic), attributes, 1, Stream.of(groups).map(GroupConfig::named));
        setup.start();
        await("topics and groups are created", setup::isDone);
    }

    /// Creates a topic as `create` does, and returns one of its queues.
    QueueId createQueue(String topic, String attributes, String... groups) {
        create(topic, attributes, groups);
        return new QueueId(any(cluster.shards()), topic, 0);
    }

    <T> T any(List<T> all) {
        return all.get(chance.nextInt(all.size()));
    }

    boolean has(Fault fault) {
        return cluster.plan().faults().contains(fault);
    }

    SimulatedMember leader(String shard) {
        await(shard + " has a leader", () -> cluster.leader(shard).isPresent());
        return cluster.leader(shard).orElseThrow();
    }

    long count(Metric metric) {
        return cluster.members().stream()
                .mapToLong(member -> member.machine().meter().count(metric))
                .sum();
    }

    void pass(long millis) {
        world.runFor(millis * RunPlan.MILLI);
    }

    void await(String what, BooleanSupplier holds) {
        demands.await(what, TIMEOUT_NANOS, holds);
    }

    void awaitHealthy() {
        // Give the leaders time to notice a failure.
        pass(1_000);
        await(
                "all nodes serve",
                () -> cluster.isHealthy() && cluster.members().stream().allMatch(ScenarioCluster::isReady));
    }

    /// Returns true if the member serves clients. A starting node closes their connections until it has read its
    /// log and loaded the users.
    private static boolean isReady(SimulatedMember member) {
        return member.acceptsClients()
                && member.broker().orElseThrow().view().serving()
                && member.broker().orElseThrow().access().tooEarly().isEmpty();
    }

    /// Ends the run unless the condition holds, because later steps depend on it.
    void require(String check, boolean holds, Object found) {
        if (!holds) throw new LivenessChecks.Unmet(check, "found " + found + " at " + world.nanos() + " ns");
    }

    <T> void expect(String check, T found, T expected) {
        require(check, found.equals(expected), found + " instead of " + expected);
    }

    /// Makes a version 5 call, which must end with this code.
    GrpcClient.Answer call(String check, Code code, GrpcClient client, com.google.protobuf.Message.Builder request) {
        GrpcClient.Answer answer = result(then -> client.call(request.build(), then));
        var status = answer.status();
        require(check, status.getCode() == code, status.getCode() + ", " + status.getMessage());
        return answer;
    }

    /// Sends a console request about the member's replica, from a random node.
    <T> T askAsConsole(SimulatedMember member, String shard, OperatorCall<T> call) {
        var requests = any(cluster.members()).broker().orElseThrow().requests();
        var outcome = call.outcome(result(then -> requests.submitTo(member.id(), shard, call, then)));
        require("a member answers the console", outcome.value().isPresent(), "no result of " + call);
        return outcome.value().orElseThrow();
    }

    /// Starts an asynchronous operation, and waits for its first result.
    <T> T result(Consumer<Consumer<T>> operation) {
        var results = new ArrayList<T>();
        operation.accept(results::add);
        await("an operation ends", () -> !results.isEmpty());
        return results.getFirst();
    }

    void report(Violation violation) {
        violated.accept(violation);
    }

    Consumer<String> reporter(String check) {
        return what -> violated.accept(new Violation(check, what));
    }

    /// Checks that memory is released and that the replicas' states are identical, and stops the nodes.
    void finish() {
        awaitHealthy();
        memory.checkReleased();
        var convergence = new Convergence(cluster);
        await(
                "replicas and their states become equal",
                () -> convergence.logsEndTogether() && convergence.areStatesEqual());
        for (var member : cluster.members()) {
            member.holdDown();
            member.machine().kill();
        }
    }
}
