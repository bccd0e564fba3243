// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static io.trijet.entrance.grpc.TransportRig.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.MemoryShare;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.session.call.CallListener;
import io.trijet.session.call.Caller;
import io.trijet.session.call.Method;
import io.trijet.session.call.Responder;
import io.trijet.session.call.Statuses;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The gRPC port rejects sends by their headers once the service has found one of their connection late.
@Timeout(60)
final class UnreadSendsTest {
    private static final Duration BACKLOG = Duration.ofSeconds(2);

    private final AtomicInteger served = new AtomicInteger();

    private CallListener open(Method method, Caller caller, Responder responder) {
        if (served.getAndIncrement() == 0) {
            var backlog = caller.connection().backlog();
            backlog.paused(0);
            backlog.isLate(1, BACKLOG.toNanos() / 2, 0, 0);
            backlog.isLate(2, BACKLOG.toNanos(), 0, 0);
        }
        return new CallListener() {
            @Override
            public void request(byte[] bytes) {
                method.reject(responder, Statuses.OK);
            }

            @Override
            public void halfClose() {}

            @Override
            public void cancel() {}
        };
    }

    @Test
    void sends_of_any_size_are_busy_while_other_calls_go_on_and_nothing_is_kept() throws IOException {
        try (var rig = new TransportRig(
                Duration.ofMinutes(10), true, (method, caller, _, responder) -> open(method, caller, responder))) {
            rig.pass(BACKLOG);
            var client = rig.connect();
            assertThat(send(client, 1)).isEqualTo(Code.OK);

            assertThat(send(client, 1)).isEqualTo(Code.TOO_MANY_REQUESTS);
            assertThat(send(client, MIB)).isEqualTo(Code.TOO_MANY_REQUESTS);
            assertThat(GrpcStub.code(GrpcStub.first(client, HeartbeatRequest.getDefaultInstance())
                            .join()))
                    .isEqualTo(Code.OK);
            assertThat(served).hasValue(2);
            assertThat(rig.meter.count(BrokerMetric.SENDS_SHED)).isEqualTo(2);

            rig.pass(Duration.ofSeconds(1));
            assertThat(send(client, MIB)).isEqualTo(Code.OK);
            await().until(() -> rig.memory.usedBytes(MemoryShare.REQUESTS) == 0);
        }
    }

    private static Code send(Channel client, int bytes) {
        var message = Message.newBuilder().setBody(ByteString.copyFrom(new byte[bytes]));
        return GrpcStub.code(GrpcStub.first(
                        client,
                        SendMessageRequest.newBuilder().addMessages(message).build())
                .join());
    }
}
