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

    /// How long to wait without progress; without `standstill`, only a node's exit ends the wait. `reported` receives
    /// once a second what is being waited for.
    public record Patience(Optional<Duration> standstill, Consumer<String> told) {
        /// Of commands and tests that nobody watches.
        public static Patience usual() {
            return reporting(_ -> {});
        }

        public static Patience reporting(Consumer<String> reported) {
            return new Patience(Optional.of(STANDSTILL), reported);
        }

        /// Of a person who can end it.
        public static Patience endless(Consumer<String> reported) {
            return new Patience(Optional.empty(), reported);
        }
    }

    /// `processes` gives the present process of a node. `isReplaced`: somebody starts a node again whose process
    /// has ended.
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

    /// Waits until each node has started and lets clients in. Throws if one ends, or if nothing moves any more.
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

    /// Waits until that is so. If it is given up: what was waited for. Nodes may end meanwhile.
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

    /// Under load logs grow without end, whatever becomes of a start.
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

    /// The first of the node's own reasons, without what to do about it.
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
