// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.cluster.ClusterShape;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.harness.workload.SendingApplication;
import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.HostCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.hosts.Host;
import io.trijet.integration.hosts.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/// A leader that the network cuts off, with clients on both sides: at no time two nodes take messages for one group.
final class IsolationTest {
    private static final String GROUP = "broker-a";
    private static final int QUEUES = 4;
    private static final ClusterShape SHAPE = ClusterShape.of(ClusterMode.RAFT, ClusterPlan.Flush.SYNC);
    /// The longest that a node waits for a leader before it stands for election itself, by default.
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(1_200);
    private static final SendingApplication.Pace PACE =
            new SendingApplication.Pace(2, Duration.ofMillis(5), OptionalInt.of(1_000));

    private final String topic = Clients.unique("isolation");

    @Test
    void a_leader_that_is_cut_off_acknowledges_nothing_while_the_others_elect_another() throws Exception {
        try (var hosts = hosts();
                var cluster = HostCluster.start(hosts, SHAPE)) {
            cluster.createTopic(topic, QUEUES);
            var lonely = cluster.awaitLeader(GROUP, cluster.plan().nodes());
            var others = new ArrayList<>(cluster.plan().nodes());
            others.remove(lonely.node());
            try (var inside = application(cluster, List.of(lonely.node()))) {
                Sends.awaitFromEach(inside.traffic(), cluster.plan().groups());
                cluster.cutOff(lonely.node());
                long cutAt = System.nanoTime();
                long failedBefore = inside.traffic().failedCount();
                var next = cluster.awaitLeader(GROUP, others);
                assertThat(next.term()).isGreaterThan(lonely.term());
                try (var outside = application(cluster, others)) {
                    Sends.awaitFromEach(outside.traffic(), cluster.plan().groups());
                    cluster.awaitNotLeading(lonely.node(), GROUP);
                    awaitFailure(inside.traffic(), failedBefore);
                    long joinedAt = System.nanoTime();
                    cluster.join(lonely.node());
                    assertThat(inside.traffic().sent())
                            .noneMatch(sent -> sent.isAcknowledged()
                                    && sent.endedNanos() - cutAt > ELECTION_TIMEOUT.toNanos()
                                    && sent.endedNanos() - joinedAt < 0);
                    inside.stop();
                    outside.stop();
                    cluster.awaitSettled();
                    cluster.requireSound(topic, acknowledged(inside, outside));
                }
            }
        }
    }

    /// As on a machine for which there is no native library, or that does not let it be loaded: there the kernel
    /// gives up a connection after a quarter of an hour.
    @Test
    void a_node_that_is_cut_off_is_dialled_again_without_the_native_library() throws Exception {
        try (var hosts = hosts();
                var cluster = HostCluster.start(hosts, SHAPE, "-Dio.netty.transport.noNative=true")) {
            var lonely = cluster.plan().nodes().getLast();
            assertThat(Files.readString(lonely.logFile())).contains("transport=nio");
            cluster.cutOff(lonely);
            awaitLogged(lonely, "member=n0 connected=0|member=n1 connected=0");
            for (var other : cluster.plan().nodes().subList(0, 2)) awaitLogged(other, "member=n2 connected=1");
            cluster.join(lonely);
            awaitLogged(lonely, "(?s)connected=0.*connected=2");
            cluster.awaitSettled();
        }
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
            return Hosts.create(SHAPE.nodes());
        } catch (IOException e) {
            return Assumptions.abort("network namespaces need root and iproute2: " + e.getMessage());
        }
    }

    /// One on the first node's host, that knows these nodes' name servers.
    private Application application(HostCluster cluster, List<NodePlan> nodes) throws Exception {
        var nameServers = nodes.stream().map(NodePlan::namesrvAddress).collect(Collectors.joining(";"));
        var host = cluster.host(nodes.getFirst());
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
