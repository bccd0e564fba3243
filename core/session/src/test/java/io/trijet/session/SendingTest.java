// SPDX-License-Identifier: Apache-2.0
package io.trijet.session;

import static io.trijet.session.SimulatedGrpcCluster.BROKER;
import static io.trijet.session.SimulatedGrpcCluster.TOPIC;
import static io.trijet.session.TestClient.named;
import static io.trijet.session.TestClient.receivingSimply;
import static io.trijet.session.TestClient.shown;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.grpc.wire.Code;
import io.trijet.grpc.wire.EndTransactionRequest;
import io.trijet.grpc.wire.EndTransactionResponse;
import io.trijet.grpc.wire.Message;
import io.trijet.grpc.wire.MessageType;
import io.trijet.grpc.wire.Publishing;
import io.trijet.grpc.wire.RecallMessageRequest;
import io.trijet.grpc.wire.RecallMessageResponse;
import io.trijet.grpc.wire.RecoverOrphanedTransactionCommand;
import io.trijet.grpc.wire.Settings;
import io.trijet.grpc.wire.SystemProperties;
import io.trijet.grpc.wire.TelemetryCommand;
import io.trijet.grpc.wire.TransactionResolution;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.RecallHandle;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.session.call.Entries;
import io.trijet.session.call.Statuses;
import io.trijet.session.call.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What becomes of the calls of version 5 producers, at a leader and at the nodes that forward to it.
final class SendingTest {
    private final SimulatedGrpcCluster cluster = new SimulatedGrpcCluster(List.of(BROKER, "broker-b", "broker-c"));
    private final TestClient client = new TestClient(cluster, 1, "client");

    SendingTest() throws IOException {}

    private List<Message> receiveAll(String topic) {
        var all = new ArrayList<Message>();
        var request = receivingSimply(topic)
                .setLongPollingTimeout(Times.duration(1000))
                .setInvisibleDuration(Times.duration(3_600_000));
        for (var some = client.receive(request); !some.isEmpty(); some = client.receive(request)) all.addAll(some);
        return all;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void the_messages_of_a_call_are_stored_together_and_a_faulty_one_is_rejected_alone(int node) {
        var messages = List.of(
                client.message(TOPIC, _ -> {}),
                client.message(TOPIC, system -> system.setTag("a|b")),
                client.message(TOPIC, system -> system.setTag("c")));

        var response = new TestClient(cluster, node, "other").send(messages);

        assertThat(response.getStatus().getCode()).isEqualTo(Code.MULTIPLE_RESULTS);
        assertThat(response.getEntriesList())
                .extracting(entry -> entry.getStatus().getCode())
                .containsExactly(Code.OK, Code.ILLEGAL_MESSAGE_TAG, Code.OK);
        assertThat(response.getEntries(2).getOffset()).isEqualTo(1);
        var received = receiveAll(TOPIC);
        assertThat(shown(received)).containsExactly("0/1", "2/1");
        assertThat(received.getLast().getSystemProperties().getTag()).isEqualTo("c");
    }

    @Test
    void a_call_has_a_limited_number_of_entries_which_may_all_need_a_request_of_their_own() {
        var messages = IntStream.rangeClosed(0, Entries.MAX_COUNT)
                .mapToObj(i -> client.message("missing-" + i % 2, _ -> {}))
                .toList();

        assertThat(client.send(messages).getStatus().getCode()).isEqualTo(Code.BAD_REQUEST);
        var response = client.send(messages.subList(1, messages.size()));
        assertThat(response.getStatus().getCode()).isEqualTo(Code.TOPIC_NOT_FOUND);
        assertThat(response.getEntriesCount()).isEqualTo(Entries.MAX_COUNT);
    }

    private Map<String, String> queuesOfMessageGroups() {
        for (int group = 0; group < 60; group++) {
            var name = "order-" + group;
            client.send("orders", system -> system.setMessageGroup(name));
        }
        return receiveAll("orders").stream()
                .map(Message::getSystemProperties)
                .collect(Collectors.toMap(
                        SystemProperties::getMessageGroup,
                        system -> system.getReceiptHandle().split(" ", -1)[5] + "/" + system.getQueueId()));
    }

    @Test
    void message_groups_follow_the_modulo_at_first_and_later_move_only_to_a_new_queue() {
        cluster.createTopic("orders", 4, "+message.type=FIFO");
        var before = queuesOfMessageGroups();
        assertThat(before).hasSize(60).allSatisfy((group, queue) -> {
            int index = Math.floorMod(group.hashCode(), 12);
            assertThat(queue).isEqualTo("broker-" + "abc".charAt(index / 4) + "/" + index % 4);
        });

        cluster.createTopic("orders", 5, "");
        var moved = new HashMap<>(queuesOfMessageGroups());

        moved.entrySet().removeAll(before.entrySet());
        assertThat(moved.values()).isNotEmpty().allMatch(queue -> queue.endsWith("/4"));
    }

    private Code recall(String handle) {
        var request = RecallMessageRequest.newBuilder().setTopic(named(TOPIC)).setRecallHandle(handle);
        return client.call(request.build(), RecallMessageResponse.class)
                .getStatus()
                .getCode();
    }

    @Test
    void a_recall_also_cancels_the_duplicates_that_other_broker_names_have() {
        var due = Times.point(cluster.wallMillis() + 10_000);
        var message = List.of(client.message(TOPIC, system -> system.setDeliveryTimestamp(due)));
        client.send(message);
        var handle = client.send(message).getEntries(0).getRecallHandle();
        client.send(TOPIC, system -> system.setDeliveryTimestamp(due));

        assertThat(recall(new RecallHandle(TOPIC, BROKER, Times.millis(due), "unknown").encode()))
                .isEqualTo(Code.BAD_REQUEST);
        assertThat(recall(handle)).isEqualTo(Code.OK);

        cluster.pass(Duration.ofSeconds(12));
        assertThat(shown(receiveAll(TOPIC))).containsExactly("1/1");
    }

    @Test
    void without_leaders_a_recall_is_not_confirmed_and_a_topic_is_not_called_missing() {
        var due = Times.point(cluster.wallMillis() + 60_000);
        var handle =
                client.send(TOPIC, system -> system.setDeliveryTimestamp(due)).getRecallHandle();
        cluster.node(0).machine().kill();
        cluster.node(2).machine().kill();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(recall(handle)).isIn(Code.PROXY_TIMEOUT, Code.INTERNAL_SERVER_ERROR);
        assertThat(client.send(List.of(client.message(TOPIC, _ -> {})))
                        .getStatus()
                        .getCode())
                .isIn(Code.PROXY_TIMEOUT, Code.INTERNAL_SERVER_ERROR);
    }

    private static List<RecoverOrphanedTransactionCommand> checks(RecordedCall stream) {
        return stream.received(TelemetryCommand.class).stream()
                .filter(TelemetryCommand::hasRecoverOrphanedTransactionCommand)
                .map(TelemetryCommand::getRecoverOrphanedTransactionCommand)
                .toList();
    }

    @Test
    void the_sender_of_a_half_message_gets_the_first_check_on_any_node() {
        var settings =
                Settings.newBuilder().setPublishing(Publishing.newBuilder().addTopics(named(TOPIC)));
        var others = IntStream.range(0, 3)
                .mapToObj(node -> new TestClient(cluster, node, "other-" + node).stream(settings))
                .toList();
        var own = new TestClient(cluster, 2, "client").stream(settings);
        for (int i = 0; i < 3; i++) client.send(TOPIC, system -> system.setMessageType(MessageType.TRANSACTION));

        cluster.await(() -> checks(own).size() == 3);

        assertThat(others).allMatch(stream -> checks(stream).isEmpty());
        var commit = EndTransactionRequest.newBuilder()
                .setTopic(named(TOPIC))
                .setTransactionId(checks(own).getFirst().getTransactionId())
                .setResolution(TransactionResolution.COMMIT);
        assertThat(client.call(commit.build(), EndTransactionResponse.class).getStatus())
                .isEqualTo(Statuses.OK);
        assertThat(receiveAll(TOPIC))
                .singleElement()
                .satisfies(
                        message -> assertThat(message.getUserPropertiesMap()).doesNotContainKey(PropertyNames.SENDER));
    }

    @ParameterizedTest
    @CsvSource({"120", "127"})
    void a_producer_of_a_topic_with_a_long_name_gets_the_checks_of_all_its_topics(int chars) {
        var topic = "t".repeat(chars);
        cluster.createTopic(topic, 1, "");
        var stream = client.stream(Settings.newBuilder()
                .setPublishing(Publishing.newBuilder().addTopics(named(TOPIC)).addTopics(named(topic))));
        for (var each : List.of(TOPIC, topic))
            client.send(each, system -> system.setMessageType(MessageType.TRANSACTION));

        cluster.pass(Duration.ofSeconds(70));

        assertThat(checks(stream))
                .extracting(check -> check.getMessage().getTopic().getName())
                .contains(TOPIC, topic);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    @Tag("long")
    void checks_count_only_while_the_sender_is_connected(boolean hasStream, long givenUp) {
        var settings =
                Settings.newBuilder().setPublishing(Publishing.newBuilder().addTopics(named(TOPIC)));
        var withoutChecker = new TestClient(cluster, 0, "other");
        var checked = withoutChecker.stream(settings);
        var sender = new TestClient(cluster, 2, "client");
        if (hasStream) sender.stream(settings);
        client.send(TOPIC, system -> system.setMessageType(MessageType.TRANSACTION));

        for (int minute = 0; minute < 9; minute++) {
            cluster.pass(Duration.ofMinutes(1));
            withoutChecker.stream(settings);
            if (hasStream) sender.stream(settings);
        }

        assertThat(checks(checked)).as("another instance may know the outcome").isNotEmpty();
        assertThat(cluster.count(BrokerMetric.TRANSACTIONS_UNDECIDED)).isEqualTo(givenUp);
    }

    @Test
    void a_lite_topic_and_a_priority_that_the_topic_does_not_have_are_rejected() {
        var response = client.send(List.of(
                client.message(TOPIC, system -> system.setLiteTopic("x")),
                client.message(TOPIC, system -> system.setPriority(1))));

        assertThat(response.getEntriesList())
                .extracting(entry -> entry.getStatus().getCode())
                .containsExactly(Code.UNSUPPORTED, Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
    }

    @Test
    void a_producer_above_its_quota_gets_its_responses_later() {
        cluster.set("topic:" + TOPIC, QuotaKind.MESSAGES_IN.key(), "2/s");
        var began = cluster.now();
        for (int i = 0; i < 12; i++)
            assertThat(client.send(List.of(client.message(TOPIC, _ -> {})))
                            .getStatus()
                            .getCode())
                    .isEqualTo(Code.OK);

        assertThat(cluster.now().minus(began)).isBetween(Duration.ofSeconds(1), Duration.ofSeconds(6));
        assertThat(receiveAll(TOPIC)).hasSize(12);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void a_cached_route_does_not_bring_a_deleted_topic_back(int node) {
        var producer = new TestClient(cluster, node, "producer");
        producer.send(1);
        var topic = Fields.of("topic", TOPIC);
        assertThat(cluster.ask(0, RequestCode.DELETE_TOPIC_IN_BROKER, topic, Response.NO_BODY)
                        .code())
                .isZero();

        for (int i = 0; i < 3; i++)
            assertThat(producer.send(List.of(producer.message(TOPIC, _ -> {})))
                            .getStatus()
                            .getCode())
                    .isEqualTo(Code.TOPIC_NOT_FOUND);

        assertThat(cluster.ask(0, RequestCode.GET_ROUTEINFO_BY_TOPIC, topic, Response.NO_BODY)
                        .code())
                .isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
    }

    private boolean leadsOwnShard(int node) {
        return cluster.node(node)
                        .broker()
                        .view()
                        .shards()
                        .get(node)
                        .replication()
                        .leadership()
                instanceof Leadership.Leading;
    }

    @Test
    void a_send_waits_for_a_leader_that_does_not_know_its_new_topic_yet() {
        for (int second = 0; second < 120 && !IntStream.range(0, 3).allMatch(this::leadsOwnShard); second++)
            cluster.pass(Duration.ofSeconds(1));
        assertThat(List.of(0, 1, 2)).allMatch(this::leadsOwnShard);
        // The leader of the second broker name no longer gets the first one's log directly.
        cluster.cutLink(0, 1);
        var topic = Fields.builder()
                .add("topic", "new")
                .add("readQueueNums", 1)
                .add("writeQueueNums", 1)
                .add("perm", Permission.READ_WRITE);
        cluster.ask(0, RequestCode.UPDATE_AND_CREATE_TOPIC, topic.build(), Response.NO_BODY);
        var name = Fields.of("topic", "new");
        while (cluster.ask(2, RequestCode.GET_ROUTEINFO_BY_TOPIC, name, Response.NO_BODY)
                        .code()
                != 0) cluster.pass(Duration.ofMillis(1));
        assertThat(cluster.node(1)
                        .broker()
                        .view()
                        .shards()
                        .getFirst()
                        .state()
                        .catalog()
                        .topic("new"))
                .isNull();
        var producer = new TestClient(cluster, 2, "producer");

        for (int i = 0; i < 3; i++) producer.send("new", _ -> {});

        assertThat(receiveAll("new")).hasSize(3);
    }

    @Test
    void a_group_gets_its_dead_letter_topic_on_every_broker_name_even_at_max_topics() throws IOException {
        var full = new SimulatedGrpcCluster(
                List.of(BROKER, "broker-b", "broker-c"),
                FeatureLevel.NEWEST,
                settings -> settings.with(settings.limits().with(Limit.MAX_TOPICS, 2)));
        full.pass(Duration.ofSeconds(5));
        full.createTopic(TOPIC, 1, "");
        // Its retry topic is the second.
        full.createGroup(TestClient.GROUP, "{}");
        var worker = new TestClient(full, 1, "worker").withStream();
        worker.send(3);

        for (int i = 0; i < 3; i++) {
            var message = worker.receive(
                            receivingSimply(TOPIC).setBatchSize(1).setLongPollingTimeout(Times.duration(1000)))
                    .getFirst();
            assertThat(worker.deadLetter(message)).isEqualTo(Code.OK);
            // The next broker name must create it again.
            var topic = Fields.of("topic", Names.deadLetterTopic(TestClient.GROUP));
            assertThat(full.ask(0, RequestCode.DELETE_TOPIC_IN_BROKER, topic, Response.NO_BODY)
                            .code())
                    .isZero();
            full.pass(Duration.ofSeconds(1));
        }
    }
}
