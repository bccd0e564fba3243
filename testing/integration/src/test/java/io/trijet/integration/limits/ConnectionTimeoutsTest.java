// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.cluster.TestCluster.await;
import static io.trijet.integration.limits.LoadedNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.ResponseCode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The default time-outs of all protocols. They run side by side, so the test takes as long as the longest.
@Tag("long")
@Tag("patient")
final class ConnectionTimeoutsTest {
    @Test
    @Tag("limit:frame-deadline")
    @Tag("limit:stalled-timeout")
    @Tag("limit:idle-timeout")
    @Tag("limit:grpc-frame-deadline")
    @Tag("limit:grpc-stalled-timeout")
    @Tag("limit:grpc-idle-timeout")
    @Tag("limit:http-time-to-send-a-response")
    @Tag("limit:http-idle-time-between-requests")
    void slow_then_stalled_then_idle_connections_are_closed() throws Exception {
        try (var cluster = DefaultCluster.start(TestCluster.raft().patient().brokerNames(1));
                var node = new LoadedNode(cluster);
                var idleHttp = requested(node.plan(), "/v1/node");
                var stalledHttp = requested(follower(cluster), largeBodyPath(cluster, node.topic()))) {
            var topic = node.fill(node.topic(), 1, MIB);
            var slowCount = node.counter("client_frames_slow");
            var stalledCount = node.counter("client_stalled_closed");

            var answeringPings = node.grpc();
            var _ = answeringPings.callPartly(GrpcRequest.EMPTY, 0);
            var ignoringPings = node.grpc();
            ignoringPings.ignorePings();
            var _ = ignoringPings.callPartly(GrpcRequest.EMPTY, 0);
            var active = node.remoting();
            var idle = node.remoting();
            var idleGrpc = node.grpc();

            var stalled = node.remoting();
            stalled.startWriting(20, _ -> LoadedNode.pull(topic)).get();
            var stalledGrpc = node.grpc();
            stalledGrpc.acceptPerCall(0);
            var _ = stalledGrpc.call(node.receive(topic));

            var slow = node.remoting();
            slow.write(Arrays.copyOf(LoadedNode.frameOf(100), 99));
            var slowGrpc = node.grpc();
            var _ = slowGrpc.callPartly(GrpcRequest.send(topic, MIB), 100);
            var slowHandshake = new RawClient(node.socket(node.plan().grpc()));
            slowHandshake.write(new byte[] {'P'});

            await("frame-deadline")
                    .until(() -> slow.isClosedByNode() && slowGrpc.isClosed() && slowHandshake.isClosedByNode());
            assertThat(slowCount.call()).isEqualTo(3);
            assertThat(stalledCount.call()).isZero();

            await("stalled-timeout").until(stalledCount, count -> count == 2);
            await("their end").until(() -> stalled.isClosedByNode() && stalledGrpc.isClosed());
            assertThat(List.of(idle.isClosedByNode(), idleGrpc.isClosed(), ignoringPings.isClosed()))
                    .containsOnly(false);
            assertThat(active.call(LoadedNode.query(0)).code()).isEqualTo(ResponseCode.SUCCESS);

            await("idle-timeout").until(() -> idle.isClosedByNode() && idleGrpc.isClosed() && ignoringPings.isClosed());
            assertThat(active.call(LoadedNode.query(0)).code()).isEqualTo(ResponseCode.SUCCESS);
            assertThat(answeringPings.call(node.receive(topic)).get().getCode())
                    .as("the message that the stalled client did not read")
                    .isEqualTo(Code.OK);

            assertThat(idleHttp.readToEnd()).endsWith("}\n");
            await("the release of the HTTP response")
                    .until(() -> cluster.usedBytes(follower(cluster), "requests") < MIB);
            assertThat(stalledHttp.readToEnd().contains("compression"))
                    .as("the response is complete")
                    .isFalse();
            node.requireRecovery();
        }
    }

    /// Sends the request right after connecting, because a node waits only 10 s for it. Reads only the status.
    private static RawHttp requested(NodePlan node, String path) throws IOException {
        var caller = new RawHttp(node);
        assertThat(caller.get(path)).isEqualTo(200);
        return caller;
    }

    private static NodePlan follower(DefaultCluster cluster) throws InterruptedException {
        return cluster.nodes().plan().others(cluster.leader()).getFirst();
    }

    /// Stores a message that exceeds the sockets' buffers, and returns its HTTP path once the follower serves it.
    private static String largeBodyPath(DefaultCluster cluster, String topic) throws Exception {
        try (var client = new FillingClient(cluster.leader().broker())) {
            var path = "/v1/console/body?id=" + client.field(RawClient.send(topic, 0, new byte[4 * MIB]), "msgId");
            await("the large message").until(() -> {
                try (var caller = new RawHttp(follower(cluster))) {
                    return caller.get(path) == 200;
                }
            });
            return path;
        }
    }
}
