// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.trijet.cluster.BrokerMetric;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.SendMessageRequest;
import io.trijet.grpc.wire.SendMessageResponse;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

    @ParameterizedTest
    @CsvSource({"3, TOO_MANY_REQUESTS", "30, OK"})
    void a_send_that_has_spent_half_of_its_time_before_it_is_read_is_busy_and_not_stored(int seconds, Code last) {
        var clock = cluster.node(0).machine().clock();
        long firstMillis = clock.wallMillis();
        var codes = new ArrayList<Code>();

        while (clock.wallMillis() < firstMillis + 2_800) {
            flood.connection().backlog().paused(clock.nanos());
            var message =
                    flood.message(TOPIC, system -> system.setBornTimestamp(Times.point(firstMillis + codes.size())));
            var request = SendMessageRequest.newBuilder().addMessages(message).build();
            codes.add(response(flood.begin(request, Duration.ofSeconds(seconds)))
                    .getStatus()
                    .getCode());
            cluster.pass(Duration.ofMillis(100));
        }

        assertThat(codes).startsWith(Code.OK).endsWith(last);
        assertThat(flood.send(TOPIC, _ -> {}).getOffset()).isEqualTo(1 + Collections.frequency(codes, Code.OK));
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
