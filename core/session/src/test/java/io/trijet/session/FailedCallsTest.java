// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.grpc.health.HealthCheckRequest;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.HeartbeatResponse;
import io.trijet.session.call.Caller;
import io.trijet.session.call.Method;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A call that cannot be served gets an error, and later calls are served.
final class FailedCallsTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final TestClient client = new TestClient(cluster, 1, "client");

    FailedCallsTest() throws IOException {}

    private Code code(RecordedCall heartbeat) {
        cluster.await(heartbeat::isEnded);
        return heartbeat
                .received(HeartbeatResponse.class)
                .getFirst()
                .getStatus()
                .getCode();
    }

    @Test
    void a_malformed_request_is_a_bad_request() {
        assertThat(code(client.begin(Method.HEARTBEAT, new byte[] {10, 100}))).isEqualTo(Code.BAD_REQUEST);
        client.heartbeat();
    }

    @Test
    void calls_beyond_the_capacity_of_the_lane_are_busy() {
        cluster.node(1).machine().laneCapacity(2);
        cluster.restart(1, true);
        cluster.pass(Duration.ofSeconds(5));

        var calls = Stream.generate(() -> client.begin(Method.HEARTBEAT, new byte[0]))
                .limit(3)
                .toList();

        assertThat(calls.stream().map(this::code)).containsExactly(Code.OK, Code.OK, Code.TOO_MANY_REQUESTS);
        client.heartbeat();
    }

    @Test
    void an_exception_in_a_handler_is_an_internal_error() {
        var failures = new ArrayList<Throwable>();
        cluster.node(1).machine().lane("version 5 sessions").whenRequestFailed(failures::add);
        var service = new MessagingService(cluster.node(1).broker().parts(), () -> {
            throw new IllegalStateException("a bug");
        });

        var check = new RecordedCall(
                service,
                Caller.of(client.connection(), _ -> ""),
                HealthCheckRequest.getDefaultInstance(),
                TestClient.TIMEOUT);
        cluster.await(check::isEnded);

        assertThat(check.failure().orElseThrow()).startsWith("INTERNAL");
        assertThat(failures).hasSize(1);
        client.heartbeat();
    }
}
