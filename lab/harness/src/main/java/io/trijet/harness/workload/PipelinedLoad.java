// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.cluster.ClusterException;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.workload.SendPipeline.Phase;
import io.trijet.protocol.Permission;
import io.trijet.tools.cli.Connections;
import io.trijet.tools.exit.Failure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Keeps thousands of sends in flight while a fault strikes. Used by one thread.
///
/// The load is sustained from its start until half a second after `awaitSaturated`. Then each broker name gets its
/// whole window at once every few seconds, and as soon as a leader is back after a failure. A load that stayed
/// sustained would take all processors of a small machine, and its messages would take minutes to verify.
public final class PipelinedLoad implements AutoCloseable {
    /// The number of sends to keep in flight; more than the 4,096 requests that one node processes at a time.
    public static final int IN_FLIGHT = 4_500;

    private static final Duration SUSTAINED_FOR = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(5);

    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofPlatform().name("pipeline-", 0).daemon().factory());
    private final List<SendPipeline> pipelines = new ArrayList<>();
    private final List<Future<List<Acknowledged>>> results = new ArrayList<>();
    private volatile OptionalLong saturatedNanos = OptionalLong.empty();

    private PipelinedLoad() {}

    /// Starts the load, dividing `inFlight` concurrent sends among the topic's writable shards. Uses the first
    /// queue of each shard.
    public static PipelinedLoad start(String nameServers, String topic, int inFlight) throws Failure {
        var queues = Connections.admin(nameServers).route(topic).queues().stream()
                .filter(counts -> Permission.isWritable(counts.permission()))
                .map(counts -> new QueueName(topic, counts.brokerName(), 0))
                .toList();
        if (queues.isEmpty()) throw new ClusterException(topic + " has no writable queue", "check the nodes' logs");
        var load = new PipelinedLoad();
        for (var queue : queues)
            load.pipelines.add(
                    new SendPipeline(Connections.admin(nameServers), queue, inFlight / queues.size(), load::phase));
        for (var pipeline : load.pipelines) load.results.add(load.threads.submit(pipeline));
        return load;
    }

    /// Waits until every shard is acknowledging sends and is close to its limit of sends in flight. The caller
    /// should then inject the fault.
    public void awaitSaturated() throws ClusterException, InterruptedException {
        if (!Polling.until(TIMEOUT, POLL, () -> pipelines.stream().allMatch(SendPipeline::isSaturated)))
            throw new ClusterException("the pipelined load did not build up: " + pipelines, "check the nodes' logs");
        saturatedNanos = OptionalLong.of(System.nanoTime());
    }

    private Phase phase() {
        if (threads.isShutdown()) return Phase.STOPPED;
        long now = System.nanoTime();
        return now - saturatedNanos.orElse(now) < SUSTAINED_FOR.toNanos() ? Phase.SUSTAINED : Phase.BURSTS;
    }

    /// Stops sending, waits for the sends in flight, and returns all acknowledged sends.
    public List<Acknowledged> stop() throws ClusterException, InterruptedException {
        threads.shutdown();
        var acknowledged = new ArrayList<Acknowledged>();
        try {
            for (var result : results) acknowledged.addAll(result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException e) {
            throw new ClusterException("the pipelined load failed: " + e, "check the nodes' logs", e);
        }
        return acknowledged;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
