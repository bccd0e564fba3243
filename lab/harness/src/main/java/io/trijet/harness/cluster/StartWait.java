// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import io.trijet.api.answer.AnswerJson;
import io.trijet.api.answer.NodeHealth.ReadyStatus;
import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.harness.cluster.StartProgress.Sign;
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
    private static final Duration STANDSTILL = Duration.ofSeconds(60);
    private static final Duration LONGEST = Duration.ofMinutes(10);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(1);
    private static final Duration ANSWERS_WITHIN = Duration.ofMillis(1_500);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String REJECTS = "clients are refused: ";

    private final Function<NodePlan, NodeProcess> processes;
    private final Predicate<NodeProcess> isReplaced;
    private final NodeApiClient http;
    private final Patience patience;

    /// The policy for waiting until nodes have started. `standstill` is the longest time allowed without progress;
    /// if it is empty, only a node's exit aborts the wait. `told` receives a progress message once a second.
    public record Patience(Optional<Duration> standstill, Consumer<String> told) {
        /// Returns the policy for unattended commands and tests: the default timeout, and no progress messages.
        public static Patience usual() {
            return reporting(_ -> {});
        }

        public static Patience reporting(Consumer<String> reported) {
            return new Patience(Optional.of(STANDSTILL), reported);
        }

        /// Returns a policy without a timeout, for an interactive user who can cancel the wait.
        public static Patience endless(Consumer<String> reported) {
            return new Patience(Optional.empty(), reported);
        }
    }

    /// Creates a waiter. `processes` returns a node's current process, and `isReplaced` tests whether an exited
    /// process will be restarted.
    StartWait(
            Function<NodePlan, NodeProcess> processes,
            Predicate<NodeProcess> isReplaced,
            NodeApiClient http,
            Patience patience) {
        this.processes = processes;
        this.isReplaced = isReplaced;
        this.http = http;
        this.patience = patience;
    }

    /// Waits until every node accepts clients. Throws if a node exits, or if progress stops.
    public void untilServing(List<NodePlan> nodes) throws ClusterException, InterruptedException {
        var waiting = new ArrayList<>(nodes);
        var given = until(nodes, () -> {
            for (var node : nodes) if (waiting.contains(node) && isServing(node)) waiting.remove(node);
            return waiting.isEmpty();
        });
        if (given.isEmpty()) return;
        var first = waiting.getFirst();
        throw new ClusterException(
                given.get() + ". The log of " + first.name() + " ends with: "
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
        var progress = StartProgress.begun(began);
        while (!condition.run()) {
            Thread.sleep(POLL);
            if (System.nanoTime() - looked < BETWEEN_LOOKS.toNanos()) continue;
            looked = System.nanoTime();
            progress = look(progress, nodes, looked);
            var words = progress.words(looked);
            patience.told().accept(words);
            if (isOver(progress.standstill(looked), Duration.ofNanos(looked - began)))
                return Optional.of(
                        "not ready after " + Duration.ofNanos(looked - began).toSeconds() + " s: " + words);
        }
        return Optional.empty();
    }

    /// Returns whether the wait has timed out. The total time is limited too, because under load the logs keep
    /// growing even if a start is stuck.
    private boolean isOver(Duration standstill, Duration waited) {
        return patience.standstill()
                .filter(max -> standstill.compareTo(max) > 0 || waited.compareTo(LONGEST) > 0)
                .isPresent();
    }

    private StartProgress look(StartProgress before, List<NodePlan> nodes, long nowNanos) throws InterruptedException {
        var signs = new TreeMap<String, Sign>();
        for (var node : nodes) signs.put(node.name(), sign(node));
        return before.next(signs, nowNanos);
    }

    private Sign sign(NodePlan node) throws InterruptedException {
        var process = processes.apply(node);
        if (!process.isAlive())
            return new Sign(process.pid(), "exited and is being restarted", OptionalLong.empty(), 0);
        return new Sign(process.pid(), waitsFor(node), logEnds(node), process.cpuNanos());
    }

    /// Returns the node's first reason for not being ready, without the suggested remedy; empty if it is ready.
    private String waitsFor(NodePlan node) throws InterruptedException {
        try {
            http.get(node, "/health/ready", ANSWERS_WITHIN);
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
