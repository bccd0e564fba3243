// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.MessagingServiceGrpc;
import io.trijet.protocol.access.Credentials;
import io.trijet.shard.config.AccessMode;
import io.trijet.shard.config.AccessSettings;
import io.trijet.shard.config.UserSecrets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Calls that reach `CallGuard` before the node knows the cluster's users.
final class EarlyCallsTest {
    /// HMAC-SHA1 of the text `now` with the key `secret`.
    private static final String SIGNATURE = "A6B71BBDEF5CC95EB8910EB227C32BE82C923C1A";

    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster(settings -> settings.with(new AccessSettings(
            AccessMode.ENFORCING,
            UserSecrets.unsealed(),
            Optional.of(new Credentials("admin", "secret")),
            false,
            100)));
    /// What the handler and the client see, in order.
    private final List<String> events = new ArrayList<>();

    EarlyCallsTest() throws IOException {}

    @Test
    void a_users_call_waits_and_is_then_served() {
        sendHeartbeat(SIGNATURE);
        assertThat(events).isEmpty();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(events).containsExactly("request", "half-close of client");
    }

    @Test
    void a_strangers_call_waits_and_is_then_rejected() {
        sendHeartbeat("00");
        assertThat(events).isEmpty();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(events).containsExactly("cancel", "UNAUTHORIZED", "close");
    }

    @Test
    void a_call_that_is_cancelled_while_it_waits_is_not_served() {
        sendHeartbeat(SIGNATURE).onCancel();
        cluster.pass(Duration.ofSeconds(10));
        assertThat(events).containsExactly("cancel");
    }

    private ServerCall.Listener<HeartbeatRequest> sendHeartbeat(String signature) {
        var headers = new Metadata();
        headers.put(header("x-mq-client-id"), "client");
        headers.put(header("x-mq-date-time"), "now");
        headers.put(header("authorization"), "MQv2-HMAC-SHA1 Credential=admin, Signature=" + signature);
        var guard = new CallGuard(cluster.port(0).broker().access(), cluster.timer());
        ServerCallHandler<HeartbeatRequest, HeartbeatResponse> guarded =
                (call, _) -> guard.interceptCall(call, headers, (_, _) -> new RecordingHandler());
        var listener = Caller.interceptor().interceptCall(new RecordingCall(), headers, guarded);
        listener.onMessage(HeartbeatRequest.getDefaultInstance());
        listener.onHalfClose();
        return listener;
    }

    private static Metadata.Key<String> header(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    private final class RecordingHandler extends ServerCall.Listener<HeartbeatRequest> {
        @Override
        public void onMessage(HeartbeatRequest request) {
            events.add("request");
        }

        @Override
        public void onHalfClose() {
            events.add("half-close of " + Caller.current().clientId());
        }

        @Override
        public void onCancel() {
            events.add("cancel");
        }
    }

    private final class RecordingCall extends ServerCall<HeartbeatRequest, HeartbeatResponse> {
        @Override
        public void request(int count) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(HeartbeatResponse response) {
            events.add(response.getStatus().getCode().name());
        }

        @Override
        public void close(Status status, Metadata trailers) {
            events.add("close");
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public Attributes getAttributes() {
            return GrpcConnection.filter().transportReady(Attributes.EMPTY);
        }

        @Override
        public MethodDescriptor<HeartbeatRequest, HeartbeatResponse> getMethodDescriptor() {
            return MessagingServiceGrpc.getHeartbeatMethod();
        }
    }
}
