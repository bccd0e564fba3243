// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.GROUP;
import static io.trijet.session.TestClient.receivingSimply;
import static io.trijet.session.TestClient.shown;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.trijet.cluster.BrokerMetric;
import io.trijet.grpc.wire.ClientType;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.QueryAssignmentRequest;
import io.trijet.grpc.wire.QueryAssignmentResponse;
import io.trijet.grpc.wire.ReceiveMessageResponse;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What version 5 consumers get, and what becomes of their calls about it.
final class ReceivingTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster();
    private final TestClient client = new TestClient(cluster, 1, "client");

    ReceivingTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void each_entry_of_an_acknowledgement_has_its_own_status(int node) {
        client.send(3);
        var messages = client.receive(receivingSimply(TOPIC));
        client.retryAfter(messages.get(1), Duration.ofSeconds(1));
        var handles = new ArrayList<>(messages.stream().map(TestClient::handle).toList());
        handles.add("none");

        var response = new TestClient(cluster, node, "client").acknowledge(TOPIC, handles);

        assertThat(response.getStatus().getCode()).isEqualTo(Code.MULTIPLE_RESULTS);
        assertThat(response.getEntriesList())
                .extracting(entry -> entry.getStatus().getCode())
                .containsExactly(Code.OK, Code.INVALID_RECEIPT_HANDLE, Code.OK, Code.INVALID_RECEIPT_HANDLE);
        cluster.pass(Duration.ofSeconds(11));
        assertThat(shown(client.receive())).containsExactly("1/2");
    }

    /// The client asks until it gets success, and what it reads in order waits for that.
    @Test
    void only_the_consumer_that_has_a_message_makes_it_a_dead_letter() {
        client.send(1);
        var spent = client.receive(receivingSimply(TOPIC)).getFirst();
        cluster.pass(Duration.ofSeconds(11));
        var held = client.receive().getFirst();

        assertThat(client.deadLetter(spent)).isEqualTo(Code.OK);
        assertThat(cluster.count(BrokerMetric.MESSAGES_DEAD)).isZero();
        assertThat(client.deadLetter(held)).isEqualTo(Code.OK);
        assertThat(cluster.count(BrokerMetric.MESSAGES_DEAD)).isEqualTo(1);
        cluster.pass(Duration.ofSeconds(70));
        assertThat(client.receive()).isEmpty();
    }

    @Test
    void a_receive_without_a_polling_time_leaves_half_of_the_request_timeout_for_its_answer() {
        client.stream(TestClient.consumer(ClientType.SIMPLE_CONSUMER).setRequestTimeout(Times.duration(10_000)));
        var began = cluster.now();

        client.messages(
                client.begin(receivingSimply(TOPIC).clearLongPollingTimeout().build(), Duration.ofSeconds(20)));

        assertThat(cluster.now().minus(began)).isBetween(Duration.ofMillis(14_800), Duration.ofSeconds(15));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_consumer_under_a_quota_gets_its_rate_without_an_error(boolean isPush) {
        client.send(IntStream.range(0, 1000)
                .mapToObj(_ -> client.message(TOPIC, _ -> {}))
                .toList());
        cluster.set("client:client", QuotaKind.MESSAGES_OUT.key(), "20");
        var request = receivingSimply(TOPIC)
                .setAutoRenew(isPush)
                .setBatchSize(32)
                .setInvisibleDuration(Times.duration(60_000))
                .setLongPollingTimeout(Times.duration(5000));
        var end = cluster.now().plusSeconds(40);

        var received = new ArrayList<Message>();
        while (cluster.now().compareTo(end) < 0) received.addAll(client.receive(request));

        assertThat(received).hasSizeBetween(760, 900);
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isZero();
    }

    @Test
    void a_closed_connection_does_not_count_for_a_quota() {
        cluster.set("topic:" + TOPIC, QuotaKind.CONNECTIONS.key(), "1");
        var next = new TestClient(cluster, 1, "next");
        client.send(1);
        assertThat(next.send(List.of(next.message(TOPIC, _ -> {}))).getStatus().getCode())
                .isEqualTo(Code.TOO_MANY_REQUESTS);

        client.disconnect();

        next.send(1);
    }

    @Test
    void a_topic_that_a_consumer_receives_counts_among_its_subscriptions_before_its_settings_name_it() {
        client.stream(TestClient.consumer(ClientType.SIMPLE_CONSUMER));

        new TestClient(cluster, 2, "client").receive(receivingSimply(TOPIC));

        cluster.await(() -> cluster.node(0)
                .broker()
                .parts()
                .clients()
                .memberships()
                .subscriptions(GROUP)
                .containsKey(TOPIC));
    }

    private void sendCold(Duration readTime) {
        client.send(1);
        client.send(IntStream.range(0, 100)
                .mapToObj(_ -> client.message(TOPIC, _ -> {}))
                .toList());
        cluster.pass(Duration.ofSeconds(2));
        for (int node = 0; node < 3; node++) {
            var cache = cluster.node(node).machine().disk().pageCache();
            cache.coldReadTakes(readTime.toNanos());
            cache.evictAll();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_long_poll_waits_for_a_slow_disk_and_uses_up_no_attempt(boolean isPush) {
        sendCold(Duration.ofMillis(2100));
        var request = receivingSimply(TOPIC)
                .setAutoRenew(isPush)
                .setBatchSize(1)
                .setLongPollingTimeout(Times.duration(20_000));
        assertThat(shown(client.receive(request))).containsExactly("0/1");
    }

    @Test
    void a_short_poll_does_not_report_cold_messages_as_absent() {
        sendCold(Duration.ofSeconds(3));
        var call = client.begin(
                receivingSimply(TOPIC).setLongPollingTimeout(Times.duration(0)).build(), Duration.ofSeconds(3));
        cluster.await(call::isEnded);
        assertThat(call.received(ReceiveMessageResponse.class)
                        .getFirst()
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.TOO_MANY_REQUESTS);
    }

    @ParameterizedTest
    @ValueSource(longs = {700, 1600})
    void a_receive_that_waits_for_the_disk_does_not_release_the_message_that_it_delivers(long readMillis) {
        cluster.createGroup(GROUP, "{\"consumeMessageOrderly\":true}");
        sendCold(Duration.ofMillis(readMillis));
        var request = receivingSimply(TOPIC).setBatchSize(1).setLongPollingTimeout(Times.duration(20_000));
        var message = client.receive(request.setAttemptId("one")).getFirst();
        cluster.pass(Duration.ofSeconds(3));
        var acknowledged = client.acknowledge(TOPIC, List.of(TestClient.handle(message)));
        assertThat(acknowledged.getStatus().getCode()).isEqualTo(Code.OK);
        assertThat(cluster.count(BrokerMetric.POP_RELEASED)).isZero();
    }

    @Test
    void a_short_poll_does_not_wait_for_the_disk_of_a_leaderless_shard() {
        cluster.node(0).machine().kill();
        cluster.node(2).machine().kill();
        cluster.pass(Duration.ofSeconds(5));
        var begun = cluster.now();
        assertThat(client.receive(receivingSimply(TOPIC))).isEmpty();
        assertThat(cluster.now().minus(begun)).isLessThan(Duration.ofMillis(600));
    }

    // ---- in order

    private void sendInOrder(int queues, String... messageGroups) {
        cluster.createTopic("orders", queues, "+message.type=FIFO");
        for (var group : messageGroups) client.send("orders", system -> system.setMessageGroup(group));
    }

    private List<Message> receiveInOrder() {
        return client.receive(receivingSimply("orders"));
    }

    @Test
    void in_an_ordered_group_nothing_overtakes_a_message_that_failed() {
        cluster.createGroup(GROUP, "{\"consumeMessageOrderly\":true}");
        sendInOrder(1, "a", "a", "a", "a");
        var first = receiveInOrder();
        for (int i : new int[] {0, 2, 3})
            assertThat(client.acknowledge(first.get(i))).isEqualTo(Code.OK);
        assertThat(receiveInOrder()).isEmpty();

        cluster.pass(Duration.ofSeconds(11));

        assertThat(shown(receiveInOrder())).containsExactly("1/2", "2/1", "3/1");
    }

    @Test
    void only_the_failing_message_of_an_ordered_batch_becomes_a_dead_letter() {
        cluster.createGroup(GROUP, "{\"consumeMessageOrderly\":true,\"retryMaxTimes\":1}");
        sendInOrder(1, "a", "a", "a");
        for (var expected : List.of("0/1", "0/2")) {
            assertThat(shown(receiveInOrder())).containsExactly(expected, "1/1", "2/1");
            cluster.pass(Duration.ofSeconds(11));
        }

        var rest = client.receive(receivingSimply("orders").setLongPollingTimeout(Times.duration(5000)));

        assertThat(shown(rest)).containsExactly("1/1", "2/1");
        assertThat(cluster.count(BrokerMetric.MESSAGES_DEAD)).isEqualTo(1);
    }

    /// A push consumer repeats the call until it succeeds, and only then processes its next message.
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_message_that_expires_before_it_is_dead_lettered_is_dropped_and_frees_its_queue(int node) {
        cluster.createGroup(GROUP, "{\"consumeMessageOrderly\":true}");
        cluster.createTopic("orders", 1, "+message.type=FIFO,+reserve.size=1MiB");
        client.send("orders", system -> system.setMessageGroup("a"));
        var consumer = new TestClient(cluster, node, "consumer").withStream();
        var held = consumer.receive(TestClient.receiving("orders")).getFirst();
        for (int i = 0; i < 12; i++)
            client.send(List.of(client.message("orders", system -> system.setMessageGroup("a")).toBuilder()
                    .setBody(ByteString.copyFrom(new byte[200_000]))
                    .build()));
        cluster.pass(Duration.ofSeconds(20));

        assertThat(consumer.deadLetter(held)).isEqualTo(Code.OK);

        assertThat(cluster.count(BrokerMetric.POPPED_GONE)).isOne();
        assertThat(receiveInOrder()).isNotEmpty();
    }

    @Test
    void an_ordered_receive_takes_one_queue_so_that_a_failing_message_holds_up_no_other() {
        cluster.createGroup(GROUP, "{\"consumeMessageOrderly\":true}");
        sendInOrder(2, "a", "b", "a", "b");

        assertThat(List.of(shown(receiveInOrder()), shown(receiveInOrder())))
                .containsExactlyInAnyOrder(List.of("0/1", "2/1"), List.of("1/1", "3/1"));
    }

    @Test
    void a_group_that_receives_a_fifo_topic_without_order_is_warned_of_until_it_is_ordered_and_restarted() {
        sendInOrder(1, "a");
        client.withStream().receive();
        assertThat(cluster.node(1).service().warnings()).isEmpty();

        receiveInOrder();

        assertThat(cluster.node(1).service().warnings())
                .singleElement()
                .asString()
                .contains("workers", "orders", "--ordered");
        cluster.createGroup(GROUP, "{\"consumeMessageOrderly\":true}");
        assertThat(cluster.node(1).service().warnings())
                .singleElement()
                .asString()
                .contains("restart the consumers");

        new TestClient(cluster, 1, "restarted").withStream();
        client.terminate();
        cluster.pass(Duration.ofSeconds(2));
        assertThat(cluster.node(1).service().warnings()).isEmpty();
    }

    // ---- by priority

    private void sendWithPriorities(int... priorities) {
        for (int priority : priorities) client.send("urgent", system -> system.setPriority(priority));
    }

    private List<Integer> priorities(int count) {
        var request = receivingSimply("urgent").setBatchSize(count).setInvisibleDuration(Times.duration(3_600_000));
        return client.receive(request).stream()
                .map(each -> each.getSystemProperties().getPriority())
                .toList();
    }

    /// The order that Apache RocketMQ 5.5.0 gives.
    @Test
    void the_highest_priority_comes_first_and_those_above_the_last_queue_share_it() {
        cluster.createTopic("urgent", 4, "+message.type=PRIORITY");
        sendWithPriorities(0, 2, 9, 1, 3, 0);

        assertThat(priorities(1)).containsExactly(9);
        assertThat(priorities(16)).containsExactly(3, 2, 1, 0, 0);
    }

    @Test
    void a_message_that_comes_again_waits_behind_new_ones_but_not_for_ever() {
        cluster.createTopic("urgent", 4, "+message.type=PRIORITY");
        sendWithPriorities(3, 0, 0);
        client.retryAfter(
                client.receive(receivingSimply("urgent").setBatchSize(1)).getFirst(), Duration.ZERO);
        cluster.pass(Duration.ofSeconds(1));

        assertThat(priorities(1)).containsExactly(0);
        cluster.pass(Duration.ofSeconds(30));
        assertThat(priorities(1)).containsExactly(3);
    }

    @Test
    void a_priority_factor_lets_low_queues_have_their_turn() {
        cluster.createTopic("urgent", 2, "+message.type=PRIORITY");
        cluster.createGroup(GROUP, "{\"attributes\":{\"+priority.factor\":\"0\"}}");
        sendWithPriorities(1, 1, 1, 1, 0);

        assertThat(IntStream.range(0, 3).mapToObj(_ -> priorities(1).getFirst()))
                .contains(0);
    }

    @Test
    void each_fifo_topic_that_a_group_receives_without_order_has_its_own_warning() {
        client.withStream().receive();
        for (var topic : List.of("orders", "payments")) {
            cluster.createTopic(topic, 1, "+message.type=FIFO");
            client.receive(receivingSimply(topic));
        }

        assertThat(cluster.node(1).service().warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains("topic orders"),
                        second -> assertThat(second).contains("topic payments"));
    }

    @Test
    void a_consumer_is_assigned_each_broker_name_of_its_topic_as_a_whole() {
        cluster.createTopic("wide", 4, "");

        assertThat(assignment("wide").getAssignmentsList())
                .extracting(each -> each.getMessageQueue().getBroker().getName() + "/"
                        + each.getMessageQueue().getId())
                .containsExactly("broker-a/-1");
        assertThat(assignment("missing").getStatus().getCode()).isEqualTo(Code.TOPIC_NOT_FOUND);
    }

    private QueryAssignmentResponse assignment(String topic) {
        var request = QueryAssignmentRequest.newBuilder()
                .setGroup(TestClient.named(GROUP))
                .setTopic(TestClient.named(topic));
        return client.call(request.build(), QueryAssignmentResponse.class);
    }
}
