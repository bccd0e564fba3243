// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.Address;
import io.trijet.environment.Connection;
import io.trijet.protocol.Frame;
import io.trijet.protocol.Limits;
import io.trijet.protocol.RequestCode;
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
