// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.ReplicationReport.ShardReport;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.traffic.Application;
import io.trijet.integration.traffic.Application.Kind;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// All steps of `docs/migrate.md`, and the way back from each that has one, while clients of versions 4 and 5
/// send and consume messages of every kind.
@Tag("long")
final class TakeoverTest {
    private static final String ORDERED = "ordered";
    private static final String BY_TURNS = "ordered-by-turns";
    private static final Duration CLOSED_AGAIN_AFTER = Duration.ofSeconds(2);
    /// A topic that nobody uses.
    private static final String UNUSED = "unused";

    @TempDir
    private Path home;

    private static void step(String what, Object state) {
        System.out.println(Instant.now() + " " + what + ": " + state);
    }

    @ParameterizedTest
    @EnumSource
    void no_client_notices_that_its_cluster_is_replaced(OldVersion version) throws Exception {
        var settings = Map.of("transactionCheckInterval", "5000");
        try (var old = OldCluster.start(new OldCluster.Options(version, 2, settings))) {
            for (var topic : Application.MIXED.values()) old.createTopic(topic, 4);
            for (var topic : List.of(ORDERED, BY_TURNS, UNUSED, UnusualConsumers.POISON)) old.createTopic(topic, 4);
            try (var traffic = Application.start(new Clients(old.nameServer()), Application.MIXED);
                    var others = OtherClients.start(OldVersion.V4, old.nameServer(), home);
                    var ordered = Application.start(new Clients(old.nameServer()), Map.of(Kind.ORDERED, ORDERED));
                    var unusualClients = new Clients(old.nameServer());
                    var cluster = TestCluster.raft()
                            .patient()
                            .with(Map.of("register-with", old.nameServer()))
                            .start();
                    // Its producers ask for routes at different times.
                    var byTurns = Application.startByTurns(
                            new Clients(old.nameServer()), unusualClients.pollingEvery(4_700), BY_TURNS)) {
                var unusual =
                        new UnusualConsumers(unusualClients, Objects.requireNonNull(Application.MIXED.get(Kind.PLAIN)));
                var names = cluster.plan().brokerNames();
                old.awaitBrokers(names);
                traffic.awaitMore(20, List.of(OldCluster.BROKER));
                var takeover = new TakeoverTools(old.nameServer(), cluster.namesrv());
                step("joined", traffic);
                shareTopics(takeover, traffic, names);
                long killedAt = loseLeader(cluster, traffic, others);
                long pausedAt = System.nanoTime();
                var pausing = CompletableFuture.supplyAsync(
                        () -> takeover.type("move", BY_TURNS, "--pause", "--route-poll", "5s"));
                takeover.type("move", ORDERED);
                assertThat(pausing.get()).contains("sends to " + BY_TURNS + " will fail");
                long movedAt = System.nanoTime();
                step("moved what is read in order", traffic);
                close(takeover, traffic);
                empty(old, takeover);
                assertThat(takeover.type("dead-letters")).contains(": 2 dead letters copied");
                assertThat(takeover.type("dead-letters")).contains("no dead letters are left");
                step("emptied", traffic);
                old.stop("broker");
                for (int number = 0; number < 2; number++)
                    replaceNameServer(
                            old, number, cluster, cluster.plan().nodes().get(number));
                traffic.awaitMore(20, names);
                step("replaced the name servers", traffic);
                traffic.finish();
                ordered.finish();
                byTurns.finish();
                others.finish();
                unusual.requireAllAt(cluster);
                step("finished", traffic);

                assertThat(traffic.failuresNotInFlightAt(killedAt)).isEmpty();
                assertThat(ordered.failures()).isEmpty();
                assertThat(byTurns.failuresOutside(pausedAt, movedAt)).isEmpty();
                step("sends that failed in the pause", byTurns.failures().size());
            }
        }
    }

    private static void shareTopics(TakeoverTools takeover, Application traffic, List<String> names) {
        takeover.type("copy");
        traffic.awaitMore(20, names);
        assertThat(traffic.failures()).isEmpty();
        takeover.type("back");
        traffic.awaitNoMore(names);
        step("went back", traffic);
        assertThat(traffic.failures()).isEmpty();
        takeover.type("back", "--undo");
        traffic.awaitMore(20, names);
        step("shares topics", traffic);
    }

    /// Returns when it died.
    private static long loseLeader(TestCluster cluster, Application traffic, OtherClients others) throws Exception {
        var name = cluster.plan().firstBrokerName();
        var leader = cluster.leader(name);
        cluster.kill(leader.node().name());
        long killedAt = System.nanoTime();
        others.nodeWasKilled();
        cluster.awaitLeaderAfter(name, leader);
        traffic.awaitMore(20, cluster.plan().brokerNames());
        cluster.bringBack();
        step("lost a leader", traffic);
        return killedAt;
    }

    private static void close(TakeoverTools takeover, Application traffic) throws Exception {
        var old = List.of(OldCluster.BROKER);
        // An old broker that makes a topic opens itself again, such as that for retries of a consumer group.
        var isEmpty = new AtomicBoolean();
        var closing = CompletableFuture.runAsync(() -> {
            while (!isEmpty.get()) {
                takeover.type("close", OldCluster.BROKER);
                LockSupport.parkNanos(CLOSED_AGAIN_AFTER.toNanos());
            }
        });
        traffic.awaitNoMore(old);
        isEmpty.set(true);
        closing.get();
        takeover.type("open", OldCluster.BROKER);
        traffic.awaitMore(20, old);
        takeover.type("close", OldCluster.BROKER);
        step("closed the old broker", traffic);
    }

    /// The deletion opens the old broker again, and `watch` closes it.
    private static void empty(OldCluster old, TakeoverTools takeover) throws Exception {
        var said = new StringWriter();
        var watch = CompletableFuture.runAsync(() -> takeover.type(said, "watch", OldCluster.BROKER));
        Awaitility.await("the first look")
                .atMost(TestCluster.PATIENCE)
                .until(said::toString, text -> text.contains("messages per second"));
        old.deleteTopic(UNUSED);
        watch.get();
        assertThat(said.toString()).contains("open to producers: ");
        assertThat(takeover.type("watch", OldCluster.BROKER, "--once")).doesNotContain("open to producers: ");
    }

    /// The node takes over its address, and goes on registering with the other one.
    private static void replaceNameServer(OldCluster old, int number, TestCluster cluster, NodePlan node)
            throws Exception {
        var address = old.nameServer(number);
        var left = number == 0 ? old.nameServer(1) : "";
        old.stop("namesrv" + number);
        assertThat(cluster.trijetHere("node", "drain", node.name())).startsWith("0 ");
        cluster.process(node.name()).stop(Duration.ofSeconds(30));
        var lines = Files.readAllLines(node.configFile()).stream()
                .map(line -> line.startsWith("register-with") ? "register-with = " + left : line)
                .map(line -> line.startsWith("namesrv-listen") ? "namesrv-listen = " + address : line)
                .toList();
        Files.write(node.configFile(), lines);
        cluster.bringBack();
        if (left.isEmpty()) return;
        TestCluster.await("the restarted node to lead again")
                .until(() -> cluster.replications(node.name()).stream().anyMatch(ShardReport::leads));
        OldCluster.awaitBrokers(left, CallerIdentity.ANONYMOUS, cluster.plan().brokerNames());
    }
}
