// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.NodeHealth.ReadyStatus;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.StartProgress.Observation;
import io.trijet.harness.rounds.Polling.Call;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;

/// Waits for starting nodes for as long as one of them makes progress (`StartProgress`). One thread at a time.
public final class StartWait {
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration LONGEST = Duration.ofMinutes(10);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(1_500);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String REJECTS = "clients are refused: ";

    private final Function<NodePlan, NodeProcess> processes;
    private final Predicate<NodeProcess> isReplaced;
    private final NodeApiClient http;
    private final WaitPolicy policy;

    /// The policy for waiting until nodes have started. `stallTimeout` is the longest time allowed without
    /// progress; if it is empty, only a node's exit aborts the wait. `progress` receives a progress message once a
    /// second.
    public record WaitPolicy(Optional<Duration> stallTimeout, Consumer<String> progress) {
        /// Returns the policy for unattended commands and tests: the default timeout, and no progress messages.
        public static WaitPolicy usual() {
            return reporting(_ -> {});
        }

        public static WaitPolicy reporting(Consumer<String> reported) {
            return new WaitPolicy(Optional.of(STALL_TIMEOUT), reported);
        }

        /// Returns a policy without a timeout, for an interactive user who can cancel the wait.
        public static WaitPolicy endless(Consumer<String> reported) {
            return new WaitPolicy(Optional.empty(), reported);
        }
    }

    /// Creates a waiter. `processes` returns a node's current process, and `isReplaced` tests whether an exited
    /// process will be restarted.
    StartWait(
            Function<NodePlan, NodeProcess> processes,
            Predicate<NodeProcess> isReplaced,
            NodeApiClient http,
            WaitPolicy policy) {
        this.processes = processes;
        this.isReplaced = isReplaced;
        this.http = http;
        this.policy = policy;
    }

    /// Waits until every node accepts clients. Throws if a node exits, or if progress stops.
    public void untilServing(List<NodePlan> nodes) throws ClusterException, InterruptedException {
        var waiting = new ArrayList<>(nodes);
        var failure = until(nodes, () -> {
            for (var node : nodes) if (waiting.contains(node) && isServing(node)) waiting.remove(node);
            return waiting.isEmpty();
        });
        if (failure.isEmpty()) return;
        var first = waiting.getFirst();
        throw new ClusterException(
                failure.get() + ". The log of " + first.name() + " ends with: "
                        + processes.apply(first).lastLogLines(),
                "its log is " + first.logFile());
    }

    private boolean isServing(NodePlan node) throws ClusterException, InterruptedException {
        if (http.isServing(node)) return true;
        var process = processes.apply(node);
        if (!process.isAlive() && !isReplaced.test(process)) throw process.endedWhileStarting();
        return false;
    }

    /// Waits until `condition` holds, even if nodes exit meanwhile. Returns empty on success; on timeout, describes
    /// what the nodes were waiting for.
    public <E extends Exception> Optional<String> until(List<NodePlan> nodes, Call<Boolean, E> condition)
            throws E, InterruptedException {
        long began = System.nanoTime();
        long looked = began;
        var progress = StartProgress.initial(began);
        while (!condition.run()) {
            Thread.sleep(POLL);
            if (System.nanoTime() - looked < PROGRESS_INTERVAL.toNanos()) continue;
            looked = System.nanoTime();
            progress = updateProgress(progress, nodes, looked);
            var words = progress.describe(looked);
            policy.progress().accept(words);
            if (isOver(progress.standstill(looked), Duration.ofNanos(looked - began)))
                return Optional.of(
                        "not ready after " + Duration.ofNanos(looked - began).toSeconds() + " s: " + words);
        }
        return Optional.empty();
    }

    /// Returns whether the nodes have made no progress for too long, or the total wait is too long. The second
    /// limit is needed because client traffic grows the logs, which looks like progress even if a node's startup is
    /// stuck. Always false if the policy has no timeout.
    private boolean isOver(Duration standstill, Duration waited) {
        return policy.stallTimeout()
                .filter(max -> standstill.compareTo(max) > 0 || waited.compareTo(LONGEST) > 0)
                .isPresent();
    }

    private StartProgress updateProgress(StartProgress before, List<NodePlan> nodes, long nowNanos)
            throws InterruptedException {
        var signs = new TreeMap<String, Observation>();
        for (var node : nodes) signs.put(node.name(), observe(node));
        return before.next(signs, nowNanos);
    }

    private Observation observe(NodePlan node) throws InterruptedException {
        var process = processes.apply(node);
        if (!process.isAlive())
            return new Observation(process.pid(), "exited and is being restarted", OptionalLong.empty(), 0);
        return new Observation(process.pid(), waitsFor(node), logEnds(node), process.cpuNanos());
    }

    /// Returns the node's first reason for not being ready, without the suggested remedy; empty if it is ready.
    private String waitsFor(NodePlan node) throws InterruptedException {
        try {
            http.get(node, "/health/ready", RESPONSE_TIMEOUT);
            return "";
        } catch (IOException e) {
            return "starting";
        } catch (NodeApiClient.Rejected e) {
            var reason = reason(e.detail());
            return (reason.startsWith(REJECTS) ? reason.substring(REJECTS.length()) : reason).split(":", 2)[0];
        }
    }

    private static String reason(String page) {
        try {
            var reasons = AnswerJson.MAPPER.readValue(page, ReadyStatus.class).reasons();
            return reasons.isEmpty() ? "is not ready" : reasons.getFirst();
        } catch (JacksonException e) {
            return page;
        }
    }

    private OptionalLong logEnds(NodePlan node) throws InterruptedException {
        try {
            return OptionalLong.of(http.replication(node).shards().stream()
                    .mapToLong(StartWait::ends)
                    .sum());
        } catch (IOException | NodeApiClient.Rejected e) {
            return OptionalLong.empty();
        }
    }

    private static long ends(ShardReport shard) {
        return shard.end() + shard.persistedEnd() + shard.safeEnd();
    }
}
