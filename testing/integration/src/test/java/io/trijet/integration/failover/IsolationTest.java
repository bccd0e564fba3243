// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.hosts.Host;
import io.trijet.integration.hosts.Hosts;
import io.trijet.integration.traffic.Sends;
import io.trijet.integration.traffic.ServerLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A leader that the network cuts off, with clients on both sides: at no time two nodes take messages for one group.
@Tag("long")
@Tag("needs:ip")
final class IsolationTest {
    private static final String SHARD = "broker-a";
    private static final int QUEUES = 4;
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(5), OptionalInt.of(1_000));

    @TempDir
    private Path directory;

    private final String topic = Clients.unique("isolation");

    @Test
    void a_leader_that_is_cut_off_acknowledges_nothing_while_the_others_elect_another() throws Exception {
        onHosts(Programs.node(), (hosts, cluster) -> {
            cluster.createTopic(topic, QUEUES);
            var load = ServerLoad.on(cluster);
            var lonely = cluster.leader(SHARD);
            int number = cluster.plan().nodes().indexOf(lonely.node());
            try (var inside = application(hosts, cluster, List.of(lonely.node()))) {
                Sends.awaitFromEach(inside.traffic(), cluster.plan().brokerNames());

                var cutAt = new AtomicLong();
                var failedBefore = new AtomicLong();
                load.during(() -> {
                    hosts.cutOff(number);
                    cutAt.set(System.nanoTime());
                    failedBefore.set(inside.traffic().failedCount());
                });
                cluster.awaitLeaderAfter(SHARD, lonely);
                try (var outside = application(hosts, cluster, cluster.plan().others(lonely.node()))) {
                    Sends.awaitFromEach(outside.traffic(), cluster.plan().brokerNames());
                    TestCluster.await("the old leader to step down")
                            .until(() ->
                                    !cluster.replication(lonely.node().name()).leads());
                    awaitFailure(inside.traffic(), failedBefore.get());

                    assertThat(inside.traffic().sent())
                            .noneMatch(sent -> sent.isAcknowledged() && sent.beganNanos() - cutAt.get() > 0);
                    hosts.join(number);
                    inside.stop();
                    outside.stop();
                    cluster.bringBack();
                    // The official client reads back, and that finds no address of its own at the desk.
                    hosts.host(number).call(() -> {
                        cluster.requireSound(topic, acknowledged(inside, outside));
                        load.requireSound();
                        return true;
                    });
                }
            }
        });
    }

    private interface Scene {
        void play(Hosts hosts, TestCluster cluster) throws Exception;
    }

    /// Plays it at the desk, with each node on a host of its own.
    private void onHosts(NodeCommand command, Scene scene) throws Exception {
        try (var hosts = hosts()) {
            var setup =
                    TestCluster.raft().onServers().on(hosts.addresses()).startedBy(hosts.entering(command, directory));
            hosts.desk().call(() -> {
                try (var cluster = setup.start()) {
                    scene.play(hosts, cluster);
                    return true;
                }
            });
        }
    }

    /// As on a machine for which there is no native library, or that does not let it be loaded: there the kernel
    /// gives up a connection after a quarter of an hour.
    @Test
    void a_node_that_is_cut_off_is_dialled_again_without_the_native_library() throws Exception {
        onHosts(Programs.node("-Dio.netty.transport.noNative=true"), (hosts, cluster) -> {
            var lonely = cluster.plan().nodes().getLast();
            assertThat(Files.readString(lonely.logFile())).contains("transport=nio");
            hosts.cutOff(2);
            awaitLogged(lonely, "member=n0 connected=0|member=n1 connected=0");
            for (var other : cluster.plan().nodes().subList(0, 2)) awaitLogged(other, "member=n2 connected=1");
            hosts.join(2);
            awaitLogged(lonely, "(?s)connected=0.*connected=2");
            cluster.bringBack();
        });
    }

    private static void awaitLogged(NodePlan node, String pattern) {
        Awaitility.await(node.name() + " to log " + pattern)
                .atMost(TestCluster.PATIENCE)
                .until(() -> Pattern.compile(pattern)
                        .matcher(Files.readString(node.logFile()))
                        .find());
    }

    /// Application that sends without a break from a host.
    /// It also ends there: a client may open connections to say goodbye.
    private record Application(Host host, SendingApplication traffic) implements AutoCloseable {
        void stop() throws InterruptedException {
            traffic.stop();
        }

        @Override
        public void close() {
            host.run(traffic::close);
        }
    }

    private static Hosts hosts() throws InterruptedException {
        try {
            return Hosts.create(3);
        } catch (IOException e) {
            return Assumptions.abort("network namespaces need root and iproute2: " + e.getMessage());
        }
    }

    /// One on the first node's host, that knows these nodes' name servers.
    private Application application(Hosts hosts, TestCluster cluster, List<NodePlan> nodes) throws Exception {
        var nameServers = nodes.stream().map(NodePlan::namesrvAddress).collect(Collectors.joining(";"));
        var host = hosts.host(cluster.plan().nodes().indexOf(nodes.getFirst()));
        return new Application(
                host, host.call(() -> SendingApplication.start(nameServers, topic, SentMessageId.newRun(), PACE)));
    }

    /// It goes on trying, and is not answered.
    private static void awaitFailure(SendingApplication traffic, long before) {
        Awaitility.await("a send to fail").atMost(TestCluster.PATIENCE).until(() -> traffic.failedCount() > before);
    }

    private static List<Acknowledged> acknowledged(Application... applications) {
        var acknowledged = new ArrayList<Acknowledged>();
        for (var application : applications)
            acknowledged.addAll(application.traffic().acknowledged());
        return acknowledged;
    }
}
