// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.trijet.entrance.grpc.GrpcStub;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatRequest;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.grpc.wire.Status;
import io.trijet.session.call.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that lets each connection of a gRPC client have two calls in progress.
final class CallLimitTest {
    @TempDir
    private Path directory;

    /// A call that lasts until the client ends it.
    private static ClientCall<?, ?> stream(ManagedChannel connection) {
        var call = GrpcStub.newCall(connection, Method.TELEMETRY, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        return call;
    }

    private static Status beat(ManagedChannel connection) {
        return GrpcStub.call(connection, HeartbeatRequest.getDefaultInstance(), HeartbeatResponse.class)
                .getFirst()
                .getStatus();
    }

    @Test
    void a_call_above_the_limit_is_rejected_as_busy_until_another_ends() throws Exception {
        try (var node = GrpcNode.start(directory, Map.of("max-calls-per-connection", "2"))) {
            requireLimit(node);
        }
    }

    private static void requireLimit(GrpcNode node) {
        var one = node.connect("client");
        var first = stream(one);
        assertThat(beat(one).getCode()).isEqualTo(Code.OK);

        var other = node.connect("client");
        // Calls that wait for a connection may be overtaken by later ones.
        assertThat(beat(other).getCode()).isEqualTo(Code.OK);
        var second = stream(other);
        var third = stream(other);
        var rejected = beat(other);
        assertThat(rejected.getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(rejected.getMessage()).contains("max-calls-per-connection = 2");

        second.halfClose();
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> beat(other).getCode() == Code.OK);
        first.halfClose();
        third.halfClose();
    }
}
