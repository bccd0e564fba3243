// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.bench.BenchTarget;
import io.trijet.harness.cluster.Leaders;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.rounds.Polling;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// What a step observes of the cluster under load. Another product has no elections or health checks to observe.
record WatchedCluster(BenchTarget target) {
    private static final Duration SPREAD_WITHIN = Duration.ofSeconds(60);
    private static final Duration RESPONDS_WITHIN = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int LOG_TAIL_BYTES = 2_000;

    /// Moves each shard's leadership to its preferred leader before the benchmark starts. Otherwise the cluster
    /// would rebalance during the benchmark, and the transfers would be counted as elections.
    void spreadLeaders() throws Failure, InterruptedException {
        if (target.own().isEmpty()) return;
        var cluster = target.own().get();
        for (var name : cluster.plan().brokerNames()) {
            var preferred = cluster.plan().preferred(name);
            if (preferred.isPresent()
                    && !Polling.until(SPREAD_WITHIN, POLL, () -> transfer(cluster, name, preferred.get())))
                throw new Failure(
                        ExitCode.TRY_AGAIN,
                        preferred.get() + " did not become the leader of " + name,
                        "the machine may be overloaded; retry");
        }
        cluster.awaitSettled();
    }

    /// Returns true if node `to` already leads the shard. Otherwise requests a leadership transfer and returns
    /// false.
    private static boolean transfer(TemporaryCluster cluster, String brokerName, String to)
            throws InterruptedException {
        var leader = cluster.leaders().of(brokerName).map(Leaders.Leader::node);
        if (leader.isEmpty()) return false;
        if (leader.get().name().equals(to)) return true;
        try {
            cluster.http().transfer(leader.get(), brokerName, to, RESPONDS_WITHIN);
        } catch (IOException | NodeApiClient.Rejected _) {
            // The caller tries again.
        }
        return false;
    }

    BalancerChecks startChecks() throws InterruptedException {
        if (target.own().isEmpty()) return BalancerChecks.start(List.of(), Map.of());
        var cluster = target.own().get();
        return BalancerChecks.start(cluster.plan().nodes(), cluster.leaders().all());
    }

    /// Returns the sum of the terms of all shards, or empty unless every node responds.
    Optional<Long> terms() throws InterruptedException {
        if (target.own().isEmpty()) return Optional.empty();
        return Polling.poll(RESPONDS_WITHIN, POLL, target::terms, OptionalLong::isPresent).stream()
                .boxed()
                .findFirst();
    }

    /// Returns the name of each node that has exited, with the end of its log.
    List<String> exits() {
        return target.brokers().entrySet().stream()
                .filter(node -> ProcessHandle.of(node.getValue()).isEmpty())
                .map(node -> node.getKey() + " exited" + logTail(node.getKey()))
                .toList();
    }

    private String logTail(String name) {
        var node = target.own().flatMap(cluster -> cluster.plan().node(name));
        try {
            return node.isEmpty() ? "" : ":\n" + String.join("\n", node.get().lastLogLines(LOG_TAIL_BYTES));
        } catch (IOException e) {
            return "; its log is unreadable: " + e.getMessage();
        }
    }
}
