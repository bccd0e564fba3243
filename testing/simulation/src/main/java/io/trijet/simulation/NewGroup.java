// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.environment.NodeId;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.simulation.checker.StartLedger;
import io.trijet.simulation.checker.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// A consumer group of a `NewGroupScenario`, which subscribes to its topic for the first time, stops, and starts again.
/// Owned by the simulator's thread.
final class NewGroup {
    /// The topic that a group consumes before a deployment adds its own.
    static final String EARLIER_TOPIC = "earlier";

    enum Client {
        PUSH_5_5,
        PUSH_4_9,
        LITE_PULL,
        POP,
        GRPC_PUSH,
        GRPC_SIMPLE;

        boolean pulls() {
            return this == PUSH_5_5 || this == PUSH_4_9 || this == LITE_PULL;
        }

        /// Returns true if the client has this policy, and a broker can learn it. On a whole topic, a lite pull
        /// consumer gets an offset before it has shown its own.
        boolean canStart(ConsumeFrom from, FirstRun run) {
            if (from == ConsumeFrom.CONSUME_FROM_TIMESTAMP) return this == LITE_PULL ? !run.isWhole() : pulls();
            return from == ConsumeFrom.CONSUME_FROM_LAST_OFFSET || pulls() || this == POP;
        }
    }

    /// `fromMillis` is the time for `CONSUME_FROM_TIMESTAMP`.
    record Plan(FirstRun run, Client client, ConsumeFrom from, long fromMillis) {
        String group() {
            var policy = from.name().split("_", -1)[2];
            return (run + "-" + client + "-" + policy).toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    final Plan plan;
    final GroupChecks checks;
    private final ScenarioCluster stage;
    private final SimulatedBalancer balancer;
    private final List<ConsumerProcess> processes = new ArrayList<>();

    NewGroup(ScenarioCluster stage, SimulatedBalancer balancer, Plan plan, Consumer<Violation> violated) {
        this.stage = stage;
        this.balancer = balancer;
        this.plan = plan;
        checks = new GroupChecks(stage.world, plan.group(), false, violated);
    }

    /// Starts the process that a deployment will replace, if the plan has one.
    void startPredecessor(int queueCount) {
        if (plan.run == FirstRun.ADDED_TOPIC) start(settings(List.of(EARLIER_TOPIC), queueCount, false));
    }

    /// Starts the first process that subscribes to the topic, and schedules the end of the oldest one.
    void startFirst(int queueCount) {
        start(settings(topics(), queueCount, plan.run == FirstRun.HANGING_LISTENER));
        var oldest = processes.getFirst();
        long millis = firstRunMillis();
        if (plan.client.pulls() && stage.has(Fault.KILL_CONSUMER) && stage.chance.nextBoolean())
            stage.world.after(millis * RunPlan.MILLI, oldest::kill);
        else oldest.stopAfter(millis);
    }

    private long firstRunMillis() {
        return switch (plan.run) {
            case EARLY_STOP -> stage.chance.nextBoolean() ? 8_000 : stage.chance.nextLong(1, 8_000);
            case HANGING_LISTENER, IDLE_QUEUES -> stage.chance.nextLong(11_000, 17_000);
            case ADDED_TOPIC, RECREATED_TOPIC, YOUNG_TOPIC -> stage.chance.nextLong(3_000, 12_000);
        };
    }

    boolean hasEndedFirstRun() {
        return processes.getFirst().hasExited();
    }

    /// Starts a healthy process. It replaces the running one, which may not know all queues.
    void restart(int queueCount) {
        var last = processes.getLast();
        if (!last.hasExited()) last.stopAfter(0);
        start(settings(topics(), queueCount, false));
    }

    boolean isConsuming() {
        return processes.stream().allMatch(process -> process.hasExited() || process.isConsuming());
    }

    void kill() {
        processes.getLast().kill();
    }

    private List<String> topics() {
        var own = plan.run.topic();
        return plan.run == FirstRun.ADDED_TOPIC ? List.of(EARLIER_TOPIC, own) : List.of(own);
    }

    private ConsumerSettings settings(List<String> topics, int queueCount, boolean isHanging) {
        var queueCounts = new TreeMap<String, Integer>();
        for (var topic : topics) queueCounts.put(topic, queueCount);
        return new ConsumerSettings(
                queueCounts, plan.client == Client.LITE_PULL, plan.from, plan.fromMillis, isHanging);
    }

    private void start(ConsumerSettings settings) {
        var id = checks.group + "-" + (char) ('a' + stage.chance.nextInt(26)) + processes.size();
        var process = switch (plan.client) {
            case PUSH_5_5, LITE_PULL ->
                new RemotingConsumerProcess(java(id, RemotingLibrary.JAVA_5_5), checks, settings);
            case PUSH_4_9 -> new RemotingConsumerProcess(java(id, RemotingLibrary.JAVA_4_9), checks, settings);
            case POP -> new PopConsumerProcess(java(id, RemotingLibrary.JAVA_5_5), checks, plan.run.topic(), plan.from);
            case GRPC_PUSH, GRPC_SIMPLE -> grpc(id);
        };
        processes.add(process);
        process.start();
    }

    private RemotingInstance java(String id, RemotingLibrary library) {
        return new RemotingInstance(stage.cluster, balancer, id, library);
    }

    private ConsumerProcess grpc(String id) {
        var client = new GrpcClient(stage.cluster, new NodeId(id), id, Optional.empty(), List.of(GrpcClient.Sdk.JAVA));
        client.connectThrough(balancer);
        var source = new GrpcConsumer.Source(checks.group, plan.run.topic(), plan.client == Client.GRPC_PUSH);
        return new GrpcConsumerProcess(client, checks, source, _ -> false);
    }

    /// Returns the messages with which the group must start. The times are those of `Plan.fromMillis` and of the first
    /// subscription.
    StartLedger.Start expectedStart(long timestampNanos, long subscribedNanos) {
        if (plan.from == ConsumeFrom.CONSUME_FROM_TIMESTAMP) return new StartLedger.Start.At(timestampNanos);
        if (plan.from == ConsumeFrom.CONSUME_FROM_FIRST_OFFSET || plan.run.isWhole())
            return new StartLedger.Start.At(0);
        return new StartLedger.Start.AtFirstResponse(subscribedNanos);
    }
}
