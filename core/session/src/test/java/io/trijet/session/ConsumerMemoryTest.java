// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.MemoryShare;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.session.call.Times;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        var others = memory.open(
                switch (share) {
                    case CLIENTS -> MemoryHolder.SESSIONS;
                    case POLLS -> MemoryHolder.RECEIVES;
                    default -> MemoryHolder.HTTP_RESPONSES;
                });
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

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void a_client_keeps_its_stream_and_registration_if_either_has_no_room_for_a_subscription(int freeBytes) {
        var stream = new TestClient(cluster, 1, "growing").stream(TestClient.consumer(ClientType.PUSH_CONSUMER));
        var more = TelemetryCommand.newBuilder()
                .setSettings(TestClient.subscriber(ClientType.PUSH_CONSUMER, "further"))
                .build();
        var others = fill(MemoryShare.CLIENTS);
        others.release(freeBytes);

        stream.request(more);

        assertThat(cluster.clients(1)).contains("growing");
        assertThat(stream.isEnded()).isFalse();
        assertThat(memory.rejectionCount(MemoryShare.CLIENTS)).isPositive();
        others.set(0);
        stream.request(more);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.node(1).broker().parts().clients().memberships().subscriptions(TestClient.GROUP))
                .containsKey("further");
    }

    /// One of the nodes is the leader, whose own requests never time out.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void renewals_do_not_pile_up_while_commits_stall(int node) {
        var budget = cluster.node(node).broker().parts().environment().memory();
        var worker = new TestClient(cluster, node, "worker").withStream();
        send(640);
        for (int i = 0; i < 20; i++)
            assertThat(worker.receive(TestClient.receiving(TOPIC).setBatchSize(32)))
                    .hasSize(32);
        var leader =
                cluster.node(node).broker().parts().routes().leaders().of(0).orElseThrow();
        long stallNanos = Duration.ofHours(1).toNanos();
        for (int i = 0; i < 3; i++) {
            var machine = cluster.node(i).machine();
            if (!machine.id().equals(leader)) machine.disk().fsyncTakes(stallNanos, stallNanos);
        }

        var usedBytes = new ArrayList<Long>();
        for (int i = 0; i < 8; i++) {
            cluster.pass(Duration.ofSeconds(20));
            worker.heartbeat();
            usedBytes.add(budget.usedBytes(MemoryShare.REQUESTS));
        }

        assertThat(usedBytes.getLast()).as("%s", usedBytes).isLessThan(usedBytes.get(2) + 640 * 100);
    }

    @Test
    void a_client_without_a_stream_keeps_its_registration_if_a_subscription_has_no_room() {
        var growing = new TestClient(cluster, 1, "growing");
        growing.heartbeat();
        fill(MemoryShare.CLIENTS).release(100);

        growing.receive();

        assertThat(cluster.clients(1)).contains("growing");
        assertThat(memory.rejectionCount(MemoryShare.CLIENTS)).isPositive();
    }

    @Test
    void at_the_budget_a_consumer_with_many_tags_gets_the_messages_that_are_there() {
        producer.send(TOPIC, properties -> properties.setTag("paid"));
        fill(MemoryShare.POLLS);
        var request = TestClient.receiving(TOPIC);
        request.getFilterExpressionBuilder().setExpression("other||".repeat(100) + "paid");

        assertThat(consumer.receive(request)).hasSize(1);
    }

    @Test
    void a_receive_with_many_tags_is_busy_once_the_receives_that_cannot_wait_have_used_their_minimum() {
        producer.send(TOPIC, properties -> properties.setTag("paid"));
        fill(MemoryShare.POLLS);
        var brief = memory.open(MemoryHolder.BRIEF_RECEIVES);
        brief.reserve(brief.minimumBytes());
        var request = TestClient.receiving(TOPIC);
        request.getFilterExpressionBuilder().setExpression("other||".repeat(100) + "paid");

        assertThat(codeOf(consumer.begin(request.build(), Duration.ofSeconds(8))))
                .isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(consumer.receive()).hasSize(1);
        assertThat(brief.heldBytes()).isEqualTo(brief.minimumBytes());
    }

    /// A tenth of each body cannot be compressed.
    private void sendCompressed(int count, int bodyBytes) throws IOException {
        var noise = new byte[bodyBytes / 10];
        new Random(1).nextBytes(noise);
        var zipped = new ByteArrayOutputStream();
        try (var out = new DeflaterOutputStream(zipped)) {
            out.write(Arrays.copyOf(noise, bodyBytes));
        }
        var fields = Fields.of("a", "p", "b", TOPIC, "c", "TBW102", "d", "1", "e", "0", "f", "1", "g", "1", "h", "0");
        for (int i = 0; i < count; i++)
            cluster.ask(0, RequestCode.SEND_MESSAGE_V2, fields, MemorySegment.ofArray(zipped.toByteArray()));
    }

    @Test
    void small_compressed_responses_share_a_pass_of_the_loop_although_producers_have_filled_the_share()
            throws IOException {
        sendCompressed(100, 5000);
        fill(MemoryShare.REQUESTS);

        var receives = Stream.generate(() -> beginReceive(1)).limit(100).toList();
        var progress = new HashSet<Long>();
        cluster.await(() -> {
            progress.add(receives.stream().filter(RecordedCall::isEnded).count());
            return progress.contains(100L);
        });

        assertThat(receives.stream().map(this::codeOf)).containsOnly(Code.OK);
        assertThat(progress).as("passes with responses").hasSizeLessThan(20);
    }

    @Test
    void compressed_messages_without_room_come_again_and_the_attempt_does_not_count() throws IOException {
        sendCompressed(24, 300_000);
        var queued = memory.open(MemoryHolder.COMPRESSED_RESPONSES);
        long queuedBytes = queued.minimumBytes() - (256 << 10);
        queued.reserve(queuedBytes);
        var producers = fill(MemoryShare.REQUESTS);
        var receives = Stream.generate(() -> beginReceive(2)).limit(12).toList();
        assertThat(receives.stream().map(this::codeOf)).containsOnly(Code.OK, Code.TOO_MANY_REQUESTS);
        var all = new ArrayList<Message>();
        for (var receive : receives) if (codeOf(receive) == Code.OK) all.addAll(consumer.messages(receive));
        cluster.pass(Duration.ofSeconds(2));
        for (var more = consumer.receive(); !more.isEmpty(); more = consumer.receive()) all.addAll(more);
        assertThat(all)
                .hasSize(24)
                .allMatch(each -> each.getBody().size() == 300_000
                        && each.getSystemProperties().getDeliveryAttempt() == 1);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes() + queuedBytes);
    }

    @Test
    @Tag("long")
    void a_waiting_receive_whose_memory_is_taken_meanwhile_is_busy_and_its_attempt_does_not_count() {
        for (int i = 0; i < 30; i++) send(1000);
        for (int held = 0; held < 30_000; )
            held += consumer.messages(beginReceive(32)).size();
        var waiting = beginReceive(1);
        cluster.pass(Duration.ofMillis(100));
        var others = fill(MemoryShare.CLIENTS);

        send(1);

        assertThat(codeOf(waiting)).isEqualTo(Code.TOO_MANY_REQUESTS);
        others.set(0);
        assertThat(TestClient.shown(consumer.messages(beginReceive(1)))).containsExactly("30000/1");
    }
}
