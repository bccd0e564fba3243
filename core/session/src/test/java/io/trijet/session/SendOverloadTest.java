// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.shard.BrokerMetric;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A version 5 producer begins more sends than its window holds, on slow disks.
final class SendOverloadTest {
    private static final ByteString BODY = ByteString.copyFrom(new byte[200 << 10]);
    private static final long FSYNC_NANOS = Duration.ofMillis(50).toNanos();

    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final TestClient flood = new TestClient(cluster, 0, "flood");

    SendOverloadTest() throws IOException {
        flood.send(1);
        for (int node = 0; node < 3; node++) cluster.node(node).machine().disk().fsyncTakes(FSYNC_NANOS, FSYNC_NANOS);
    }

    private List<RecordedCall> begin(int count, Duration timeout) {
        var request = SendMessageRequest.newBuilder()
                .addMessages(flood.message(TOPIC, _ -> {}).toBuilder().setBody(BODY))
                .build();
        return Stream.generate(() -> flood.begin(request, timeout)).limit(count).toList();
    }

    private SendMessageResponse response(RecordedCall call) {
        cluster.await(call::isEnded);
        return call.received(SendMessageResponse.class).getFirst();
    }

    @Test
    void waiting_sends_keep_their_order_and_another_connection_passes_them() {
        var calls = begin(20, Duration.ofSeconds(30));

        assertThat(new TestClient(cluster, 0, "polite").send(TOPIC, _ -> {}).getOffset())
                .isLessThan(15);
        assertThat(calls.stream().map(call -> response(call).getEntries(0).getOffset()))
                .isSorted()
                .endsWith(21L);
    }

    @Test
    void a_send_that_runs_out_of_time_or_is_cancelled_while_it_waits_is_not_stored() {
        begin(10, Duration.ofSeconds(30));
        var hurried = begin(3, Duration.ofMillis(150));
        begin(3, Duration.ofSeconds(30)).forEach(RecordedCall::cancel);

        assertThat(hurried).allMatch(call -> response(call).getStatus().getCode() == Code.TOO_MANY_REQUESTS);
        assertThat(cluster.count(BrokerMetric.SENDS_SHED)).isEqualTo(3);
        assertThat(flood.send(TOPIC, _ -> {}).getOffset()).isEqualTo(11);
    }
}
