// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static io.trijet.integration.cluster.TestCluster.await;
import static io.trijet.integration.limits.LoadedNode.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import io.trijet.protocol.ResponseCode;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The default time-outs of both protocols. They run side by side, so the test takes as long as the longest.
@Tag("long")
final class ConnectionTimeoutsTest {
    @Test
    @Tag("limit:frame-deadline")
    @Tag("limit:stalled-timeout")
    @Tag("limit:idle-timeout")
    @Tag("limit:grpc-frame-deadline")
    @Tag("limit:grpc-stalled-timeout")
    @Tag("limit:grpc-idle-timeout")
    void slow_then_stalled_then_idle_connections_are_closed() throws Exception {
        try (var cluster = DefaultCluster.start();
                var node = new LoadedNode(cluster)) {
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
            node.requireRecovery();
        }
    }
}
