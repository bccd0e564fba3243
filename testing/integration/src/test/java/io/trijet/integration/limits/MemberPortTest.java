// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.harness.relay.Flow;
import io.trijet.harness.relay.Relays;
import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The limits of connections between nodes. With one broker name, the connection between its followers can fail
/// without an election.
@Tag("long")
final class MemberPortTest {
    private static final int FRAME_BYTES = 32 << 20;

    private static Relays relays;
    private static DefaultCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        relays = new Relays();
        cluster = DefaultCluster.start(TestCluster.raft().brokerNames(1).through(relays));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
        relays.close();
    }

    @AfterEach
    void requireUnharmed() throws Exception {
        cluster.requireUnharmed();
    }

    private static long metric(NodePlan node, String name) throws Exception {
        return cluster.metric(node, "trijet_server_member_" + name);
    }

    @Test
    @Tag("limit:unproven")
    void connections_beyond_64_unauthenticated_ones_are_closed_until_these_time_out() throws Exception {
        var leader = cluster.leader();
        var peers = new ArrayList<JoiningPeer>();
        try {
            for (int i = 0; i < 70; i++) peers.add(new JoiningPeer(leader, 200));
            int challenged = 0;
            for (var peer : peers) if (peer.read().isPresent()) challenged++;

            assertThat(challenged).isEqualTo(64);
            for (var peer : peers) assertThat(peer.read()).isEmpty();
            peers.add(new JoiningPeer(leader, 200));
            peers.getLast().authenticate();
        } finally {
            for (var peer : peers) peer.close();
        }
    }

    @Test
    @Tag("limit:handshake-bytes")
    void a_handshake_message_has_1024_bytes() throws Exception {
        try (var tooLong = new JoiningPeer(cluster.leader(), 1025);
                var longest = new JoiningPeer(cluster.leader(), 1024)) {
            longest.authenticate();
            assertThat(tooLong.read()).isEmpty();
        }
    }

    @Test
    @Tag("limit:frame-bytes")
    void a_frame_has_32_mib() throws Exception {
        var leader = cluster.leader();
        long before = metric(leader, "bytes_received_total");
        try (var peer = new JoiningPeer(leader, 200)) {
            peer.authenticate();
            peer.sendFrame(FRAME_BYTES);
            TestCluster.await("the frame").until(() -> metric(leader, "bytes_received_total") >= before + FRAME_BYTES);
            assertThat(metric(leader, "frames_refused_total")).isZero();

            peer.sendFrame(FRAME_BYTES + 1);

            TestCluster.await("the connection's end").until(() -> peer.read().isEmpty());
            assertThat(metric(leader, "frames_refused_total")).isPositive();
        }
    }

    @Test
    @Tag("limit:silence")
    void a_silent_connection_is_closed_and_reopened() throws Exception {
        var leader = cluster.leader();
        var followers = cluster.nodes().plan().others(leader);

        relays.set(way ->
                List.of(way.from(), way.to()).contains(leader.name()) ? Flow.Setting.UNTOUCHED : Flow.Setting.CUT);
        TestCluster.await("a silent connection")
                .until(() -> metric(followers.getFirst(), "connections_silent_total")
                                + metric(followers.getLast(), "connections_silent_total")
                        > 0);
        for (var node : followers) TestCluster.await("its end").until(() -> metric(node, "connections") == 1);
        relays.set(_ -> Flow.Setting.UNTOUCHED);

        for (var node : followers) TestCluster.await("a new connection").until(() -> metric(node, "connections") == 2);
        assertThat(metric(leader, "connections_silent_total")).isZero();
    }
}
