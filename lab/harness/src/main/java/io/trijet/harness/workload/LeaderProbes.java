// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.workload;

import io.trijet.harness.cluster.PlainSend;
import io.trijet.protocol.ResponseCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Probes for new leaders: repeatedly sends a message for a shard to every live node until one accepts it. That is the
/// moment the shard is available again, independent of any client's timeouts.
///
/// The probes go to a separate topic. An attempt waits at most `TIMEOUT`; a rejected one is retried after `PAUSE`.
public final class LeaderProbes implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration PAUSE = Duration.ofMillis(10);
    private static final byte[] BODY = "probe".getBytes(StandardCharsets.US_ASCII);

    private final String topic;
    private final Map<String, Long> firstNanos = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile boolean isClosed;

    private LeaderProbes(String topic) {
        this.topic = topic;
    }

    /// Starts sending probe messages to each shard. `live` lists the addresses of the nodes to probe.
    public static LeaderProbes start(String topic, Collection<String> brokerNames, List<String> live) {
        var probes = new LeaderProbes(topic);
        for (var brokerName : brokerNames)
            for (var node : live) probes.threads.execute(() -> probes.run(brokerName, node));
        return probes;
    }

    private void run(String brokerName, String node) {
        try {
            while (!isClosed && !firstNanos.containsKey(brokerName)) {
                if (isTaken(brokerName, node)) firstNanos.putIfAbsent(brokerName, System.nanoTime());
                else Thread.sleep(PAUSE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isTaken(String brokerName, String node) {
        try {
            var answer = new PlainSend(topic, brokerName, TIMEOUT).to(node, BODY);
            return answer.code() == ResponseCode.SUCCESS;
        } catch (IOException e) {
            return false;
        }
    }

    /// Returns the time at which a node first acknowledged a probe message for the shard; empty if none has yet.
    public Optional<Long> firstNanos(String brokerName) {
        return Optional.ofNullable(firstNanos.get(brokerName));
    }

    @Override
    public void close() {
        isClosed = true;
        threads.shutdownNow();
    }
}
