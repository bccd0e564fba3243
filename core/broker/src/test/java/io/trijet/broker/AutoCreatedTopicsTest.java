// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.environment.MemoryShare;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.FrameCodec;
import io.trijet.protocol.Limits;
import io.trijet.protocol.Push;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.shard.request.InternalConnection;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends that wait while the first shard creates their topic.
final class AutoCreatedTopicsTest {
    private final TestCluster cluster =
            new TestCluster(ReplicationMode.SYNC, 2, List.of("broker-a", "broker-b"), UnaryOperator.identity());
    private final List<Optional<Frame>> answers = new ArrayList<>();

    /// Returns the send's connection, which only the request refers to.
    private WeakReference<Connection> sendToSecondShard(MemorySegment body) {
        var connection = new InternalConnection(new Address("10.0.1.1", 1), Limits.DEFAULT, answers::add);
        var fields = TestClient.sendFields("new", 0, MessageProperties.NONE);
        var frame = RequestRouter.requestFrame(RequestCode.SEND_MESSAGE_V2, fields, body);
        cluster.node(1).broker().handle(frame, connection, 1);
        return new WeakReference<>(connection);
    }

    @Test
    void an_empty_send_that_changes_lanes_does_not_read_its_freed_frame() {
        cluster.start();
        try (var socketBuffer = Arena.ofConfined()) {
            sendToSecondShard(socketBuffer.allocate(0));
        }

        cluster.until(() -> answers.size() == 1);

        assertThat(answers.getFirst().map(Frame::code)).hasValue(ResponseCode.SUCCESS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void a_one_way_send_is_stored_although_its_producer_exits_at_once(int node) throws Exception {
        cluster.start();
        var line = new ClientLine(cluster.world, new Address("10.0.1.1", 1));
        var fields = TestClient.sendFields("new", 0, MessageProperties.NONE);
        var send = new Push(RequestCode.SEND_MESSAGE_V2, true, fields, TestClient.bytes("body"));

        cluster.node(node).broker().handle(FrameCodec.decode(FrameCodec.encodePush(send, 0), Limits.DEFAULT), line, 1);
        line.hangUp();
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.node(1).count(BrokerMetric.MESSAGES_IN)).isOne();
    }

    /// Its request is small, but it waits with a copy of the message.
    @Test
    void a_send_back_that_waits_for_its_retry_topic_is_charged_for_its_message() {
        cluster.start();
        var node = cluster.node(1);
        sendToSecondShard(TestClient.bytes("x".repeat(500_000)));
        cluster.until(() -> answers.size() == 1);
        cluster.pass(Duration.ofSeconds(1));
        var id = TestClient.field(answers.getFirst().orElseThrow(), "msgId");
        var offset = Long.toString(Long.parseLong(id.substring(16), 16));
        var fields = Fields.of("offset", offset, "group", "g", "delayLevel", "0");
        var connection = new InternalConnection(new Address("10.0.1.1", 1), Limits.DEFAULT, answers::add);
        var parked = node.broker().parts().requests().parkingRoom().limit();

        node.broker()
                .handle(
                        RequestRouter.requestFrame(RequestCode.CONSUMER_SEND_MSG_BACK, fields, Response.NO_BODY),
                        connection,
                        1);
        cluster.world.runUntil(() -> parked.count() > 0, 1_000_000_000L);
        assertThat(requestBytes(node)).isGreaterThan(500_000);

        cluster.until(() -> answers.size() == 2);
        assertThat(answers.getLast().map(Frame::code)).hasValue(ResponseCode.SUCCESS);
        assertThat(requestBytes(node)).isLessThan(500_000);
    }

    private static long requestBytes(TestCluster.Node node) {
        return node.machine.environment().memory().usedBytes(MemoryShare.REQUESTS);
    }

    /// No limit counts the send's body after that.
    @Test
    void a_send_is_not_retained_once_its_topic_exists() {
        cluster.start();
        var first = sendToSecondShard(TestClient.bytes("body"));
        cluster.until(() -> answers.size() == 1);
        assertThat(answers.getFirst().map(Frame::code)).hasValue(ResponseCode.SUCCESS);
        cluster.pass(Duration.ofMillis(100));

        System.gc();

        assertThat(first.get()).isNull();
    }
}
