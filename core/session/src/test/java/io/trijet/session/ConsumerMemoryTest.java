// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.session.call.Times;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What version 5 consumers make a node hold, and what they get at its memory budget.
final class ConsumerMemoryTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final MemoryBudget memory =
            cluster.node(1).broker().parts().environment().memory();
    private final TestClient consumer = new TestClient(cluster, 1, "consumer");
    private final TestClient producer = new TestClient(cluster, 0, "producer");

    ConsumerMemoryTest() throws IOException {
        assertThat(consumer.withStream().receive()).isEmpty();
    }

    private MemoryAccount fill(MemoryShare share) {
        var others = memory.open(share);
        others.set(memory.limitBytes(share) - memory.usedBytes(share));
        return others;
    }

    private RecordedCall beginReceive(int batchSize) {
        var request = TestClient.receiving(TOPIC).setBatchSize(batchSize).setLongPollingTimeout(Times.duration(5000));
        return consumer.begin(request.build(), Duration.ofSeconds(8));
    }

    private Code codeOf(RecordedCall receive) {
        cluster.await(receive::isEnded);
        return receive.received(ReceiveMessageResponse.class)
                .getFirst()
                .getStatus()
                .getCode();
    }

    private void send(int count) {
        var messages = Stream.generate(() -> producer.message(TOPIC, _ -> {}))
                .limit(count)
                .toList();
        assertThat(producer.send(messages).getStatus().getCode()).isEqualTo(Code.OK);
    }

    @Test
    void a_session_with_its_receives_and_messages_is_counted_until_it_ends() {
        long idle = memory.usedBytes(MemoryShare.CLIENTS);
        send(16);
        consumer.receive();
        assertThat(memory.usedBytes(MemoryShare.CLIENTS)).isGreaterThan(idle + 16 * 100);
        var waiting = beginReceive(1);
        cluster.pass(Duration.ofSeconds(2));
        assertThat(memory.usedBytes(MemoryShare.POLLS)).isPositive();
        waiting.cancel();
        consumer.terminate();
        cluster.pass(Duration.ofSeconds(3));
        assertThat(List.of(MemoryShare.CLIENTS, MemoryShare.POLLS, MemoryShare.REQUESTS))
                .allMatch(share -> memory.usedBytes(share) == 0);
    }

    @Test
    void at_the_budget_a_consumer_gets_and_acknowledges_messages_but_does_not_wait() {
        send(1);
        List.of(MemoryShare.CLIENTS, MemoryShare.POLLS, MemoryShare.REQUESTS).forEach(this::fill);
        consumer.heartbeat();
        assertThat(consumer.acknowledge(consumer.receive().getFirst())).isEqualTo(Code.OK);
        assertThat(codeOf(beginReceive(1))).isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(new TestClient(cluster, 1, "new")
                        .stream(TestClient.consumer(ClientType.PUSH_CONSUMER)).isEnded())
                .isTrue();
    }

    @Test
    @Tag("long")
    void a_consumer_that_hoards_messages_is_busy_and_keeps_them_while_others_go_on() {
        for (int i = 0; i < 30; i++) send(1000);
        var other = new TestClient(cluster, 1, "other").withStream();
        fill(MemoryShare.CLIENTS).release(5 << 20);
        var held = new ArrayList<Message>();
        var receive = beginReceive(32);
        for (; codeOf(receive) == Code.OK; receive = beginReceive(32)) held.addAll(consumer.messages(receive));
        assertThat(codeOf(receive)).isEqualTo(Code.TOO_MANY_REQUESTS);
        cluster.pass(Duration.ofSeconds(25));
        assertThat(TestClient.shown(other.receive())).startsWith(held.size() + "/1");
        consumer.acknowledge(
                TOPIC, held.stream().limit(1000).map(TestClient::handle).toList());
        assertThat(codeOf(beginReceive(32))).isEqualTo(Code.OK);
    }

    @Test
    void compressed_messages_without_room_come_again_and_the_attempt_does_not_count() throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var out = new DeflaterOutputStream(zipped)) {
            out.write(new byte[300_000]);
        }
        var fields = Fields.of("a", "p", "b", TOPIC, "c", "TBW102", "d", "1", "e", "0", "f", "1", "g", "1", "h", "0");
        for (int i = 0; i < 24; i++)
            cluster.ask(0, RequestCode.SEND_MESSAGE_V2, fields, MemorySegment.ofArray(zipped.toByteArray()));
        var producers = fill(MemoryShare.REQUESTS);
        var receives = Stream.generate(() -> beginReceive(2)).limit(12).toList();
        assertThat(receives.stream().map(this::codeOf)).containsOnly(Code.OK, Code.TOO_MANY_REQUESTS);
        var all = new ArrayList<Message>();
        for (var receive : receives) if (codeOf(receive) == Code.OK) all.addAll(consumer.messages(receive));
        cluster.pass(Duration.ofSeconds(2));
        all.addAll(consumer.receive());
        assertThat(all)
                .hasSize(24)
                .allMatch(each -> each.getBody().size() == 300_000
                        && each.getSystemProperties().getDeliveryAttempt() == 1);
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
    }
}
