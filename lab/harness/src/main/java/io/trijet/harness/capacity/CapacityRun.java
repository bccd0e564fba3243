// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.capacity;

import io.trijet.api.ApiAccess;
import io.trijet.api.ApiClient;
import io.trijet.harness.capacity.CapacityReport.Row;
import io.trijet.harness.cluster.Leaders;
import io.trijet.harness.cluster.NodeApiClient;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.cluster.TemporaryCluster;
import io.trijet.harness.machine.ProcessUsage;
import io.trijet.harness.rounds.Polling;
import io.trijet.harness.rounds.Polling.Work;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClusterAdmin;
import io.trijet.tools.wire.OwnCredentials;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Fills a cluster, then measures operator actions, metrics scrapes and failures on it. Owned by one thread.
final class CapacityRun {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration IDLE_TIME = Duration.ofSeconds(10);
    private static final int ATTEMPTS = 5;
    private static final long POLL_MILLIS = 10;

    private final TemporaryCluster cluster;
    private final Leaders leaders;
    private final Contents contents;
    private final ClusterAdmin admin;
    private final Consumer<String> reported;
    private final List<Row> rows = new ArrayList<>();
    private final ApiClient http = new ApiClient(false, TIMEOUT, ApiAccess.of(Optional::empty));

    /// Creates a run that passes progress messages to `reported`.
    CapacityRun(TemporaryCluster cluster, Contents contents, ClusterAdmin admin, Consumer<String> reported) {
        this.cluster = cluster;
        this.leaders = cluster.leaders();
        this.contents = contents;
        this.admin = admin;
        this.reported = reported;
    }

    /// The rows of the report, and the number of unplanned leader changes while the cluster was filled and queried.
    record Measured(List<Row> rows, long changes) {}

    Measured measure() throws Failure, InterruptedException {
        long terms = terms();
        fill();
        measureIdle();
        measureQueries();
        long changes = terms() - terms;
        handOver();
        restarts();
        return new Measured(rows, changes);
    }

    private long terms() throws Failure, InterruptedException {
        return cluster.terms()
                .orElseThrow(() -> new Failure(
                        ExitCode.UNREACHABLE,
                        "cannot count leader changes: a node did not answer",
                        "check the nodes' logs"));
    }

    private void fill() throws Failure, InterruptedException {
        timed("create topics and groups", "", () -> contents.create(admin));
        timed("send a message to each topic", "", () -> contents.send(admin));
        int brokers = admin.leaders().size();
        var offsets = String.format(Locale.ROOT, "%,d offsets", contents.offsets(brokers));
        timed("commit offsets", offsets, () -> contents.consume(admin));
    }

    private void measureIdle() throws InterruptedException {
        reported.accept("resting ...");
        Thread.sleep(IDLE_TIME);
        var before = new TreeMap<String, Long>();
        for (var node : cluster.plan().nodes()) before.put(node.name(), cpuOf(node));
        long began = System.nanoTime();
        Thread.sleep(IDLE_TIME);
        double seconds = (System.nanoTime() - began) / 1e9;
        for (var node : cluster.plan().nodes()) {
            double share = (cpuOf(node) - before.getOrDefault(node.name(), 0L)) / seconds / 1e7;
            var memory = ProcessUsage.residentBytes(cluster.process(node).pid()).orElse(0);
            add(new Row(
                    "idle node " + node.name(),
                    String.format(Locale.ROOT, "%.1f %% CPU", share),
                    CapacityReport.size(memory) + " resident"));
        }
    }

    private long cpuOf(NodePlan node) {
        return ProcessUsage.cpuNanos(cluster.process(node).pid()).orElse(0);
    }

    private void measureQueries() throws Failure, InterruptedException {
        var node = cluster.plan().nodes().getFirst();
        for (var path : List.of("/health/ready", "/v1/replication", "/metrics", "/v1/topics", "/v1/groups"))
            measureGet(node, path);
        listTopics();
        timed("a new topic", "", () -> admin.createTopic("one-more", 1, 6));
        longestWait(node);
    }

    private void listTopics() throws Failure {
        long began = System.nanoTime();
        int count = admin.topics().size();
        add(new Row("list topics", CapacityReport.time(System.nanoTime() - began), count + " topics"));
    }

    /// Times a `GET` request. Reports the fastest of several attempts, because the machine may have other load.
    private void measureGet(NodePlan node, String path) throws Failure, InterruptedException {
        long best = Long.MAX_VALUE;
        long bytes = 0;
        for (int i = 0; i < ATTEMPTS; i++) {
            long began = System.nanoTime();
            bytes = get(node, path);
            best = Math.min(best, System.nanoTime() - began);
        }
        add(new Row("GET " + path, CapacityReport.time(best), CapacityReport.size(bytes)));
    }

    private long get(NodePlan node, String path) throws Failure, InterruptedException {
        try {
            return http.get(URI.create("http://" + node.httpAddress() + path), TIMEOUT)
                    .content()
                    .byteSize();
        } catch (IOException e) {
            throw new Failure(ExitCode.UNREACHABLE, node.name() + " did not answer " + path, "", e);
        }
    }

    /// Measures the node's longest pause, as the slowest response to repeated liveness checks. Commits offsets
    /// meanwhile, so that the node writes a full checkpoint every few seconds.
    private void longestWait(NodePlan node) throws Failure, InterruptedException {
        reported.accept("looking for pauses ...");
        var broker = admin.leaders().firstEntry();
        long longest = 0;
        long end = System.nanoTime() + 2 * IDLE_TIME.toNanos();
        try (var client = OwnCredentials.connect(broker.getValue(), TIMEOUT)) {
            for (int i = 0; System.nanoTime() - end < 0; i++) {
                contents.commit(client, broker.getKey(), i % contents.groups(), 0);
                long began = System.nanoTime();
                get(node, "/health/live");
                longest = Math.max(longest, System.nanoTime() - began);
                Thread.sleep(POLL_MILLIS);
            }
        } catch (IOException e) {
            throw new Failure(ExitCode.UNREACHABLE, broker.getValue() + " did not answer", "", e);
        }
        add(new Row("longest wait for GET /health/live", CapacityReport.time(longest), "while offsets were committed"));
    }

    private void handOver() throws Failure, InterruptedException {
        var brokerName = cluster.plan().firstBrokerName();
        var leader = leaders.of(brokerName).map(Leaders.Leader::node).orElseThrow(CapacityRun::leaderless);
        var next = cluster.plan().nodes().stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
        timed("transfer leadership", brokerName, () -> {
            try {
                cluster.http().transfer(leader, brokerName, next.name(), TIMEOUT);
            } catch (IOException | NodeApiClient.Rejected e) {
                throw new Failure(ExitCode.NO, "leadership transfer failed: " + e.getMessage(), "", e);
            }
            awaitLeader(brokerName, leader);
        });
    }

    private void restarts() throws Failure, InterruptedException {
        var brokerName = cluster.plan().firstBrokerName();
        var leader = leaders.of(brokerName).map(Leaders.Leader::node).orElseThrow(CapacityRun::leaderless);
        cluster.process(leader).kill();
        timed("new leader after a kill", brokerName, () -> awaitLeader(brokerName, leader));
        timed("restart until in sync", leader.name(), cluster::bringBack);
        cluster.loseDisk(leader);
        timed("rebuild an empty node until in sync", leader.name(), cluster::bringBack);
    }

    private static Failure leaderless() {
        return new Failure(ExitCode.TRY_AGAIN, "no leader", "check the nodes' logs");
    }

    private void awaitLeader(String brokerName, NodePlan former) throws Failure, InterruptedException {
        boolean isLed = Polling.until(
                TIMEOUT,
                Duration.ofMillis(POLL_MILLIS),
                () -> leaders.of(brokerName)
                        .map(Leaders.Leader::node)
                        .filter(node -> !node.equals(former))
                        .isPresent());
        if (!isLed) throw leaderless();
    }

    private void add(Row row) {
        reported.accept(row.what() + ": " + row.value() + (row.found().isEmpty() ? "" : ", " + row.found()));
        rows.add(row);
    }

    private void timed(String what, String found, Work<Failure> work) throws Failure, InterruptedException {
        long began = System.nanoTime();
        work.run();
        add(new Row(what, CapacityReport.time(System.nanoTime() - began), found));
    }
}
