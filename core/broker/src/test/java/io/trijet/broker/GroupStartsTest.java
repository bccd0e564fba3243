// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryShare;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Where a consumer group starts in a queue of which retention has deleted messages.
final class GroupStartsTest {
    private static final String A = "broker-a";
    private static final String B = "broker-b";
    private static final String NEW = "broker-c";

    private TestCluster cluster = new TestCluster(ReplicationMode.RAFT, 3, List.of(A, B), UnaryOperator.identity());

    @BeforeEach
    void start() {
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        setQueues(A, 2);
        setQueues(B, 2);
    }

    private Frame ask(String broker, int code, Fields.Builder fields) {
        return new TestClient(cluster, cluster.node(0))
                .ask(code, fields.add("bname", broker).build());
    }

    private void setQueues(String broker, int count) {
        var fields = Fields.builder()
                .add("topic", "T")
                .add("defaultTopic", "TBW102")
                .add("readQueueNums", count)
                .add("writeQueueNums", count)
                .add("perm", 6)
                .add("topicFilterType", "SINGLE_TAG")
                .add("attributes", "+reserve.size=1MiB");
        assertThat(ask(broker, RequestCode.UPDATE_AND_CREATE_TOPIC, fields).code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
    }

    private void addBrokerName() {
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes) {
            var clients = node.config.own().broker();
            members.put(node.config.self(), new Address(clients.host(), clients.port() + 1));
        }
        cluster.node(0).broker().changeNodes(NodeList.formed(members).withShard(NEW), _ -> {});
        cluster.pass(Duration.ofSeconds(65));
    }

    private static Fields.Builder queue(String group, int queueId) {
        return Fields.builder().add("consumerGroup", group).add("topic", "T").add("queueId", queueId);
    }

    /// Sends to the queues until retention has deleted the oldest messages of each.
    private void overflow(String broker, int... queueIds) {
        var producer = new TestClient(cluster, cluster.node(0));
        for (int i = 0; i < 40; i++) {
            var fields = Fields.builder()
                    .addAll(TestClient.sendFields("T", queueIds[i % queueIds.length], MessageProperties.NONE))
                    .add("n", broker);
            var sent = producer.ask(RequestCode.SEND_MESSAGE_V2, fields.build(), TestClient.bytes("x".repeat(40_000)));
            assertThat(sent.code()).as(sent.remark()).isZero();
        }
        cluster.pass(Duration.ofSeconds(25));
        for (int queueId : queueIds) assertThat(oldest(broker, queueId)).isPositive();
    }

    private long oldest(String broker, int queueId) {
        return offset(ask(broker, RequestCode.GET_MIN_OFFSET, queue("", queueId)));
    }

    private static long offset(Frame answer) {
        assertThat(answer.code()).as(answer.remark()).isZero();
        return Long.parseLong(TestClient.field(answer, "offset"));
    }

    /// As a version 5 client does.
    private static Fields.Builder popFields() {
        return queue("pops", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 3_600_000)
                .add("initMode", 1);
    }

    private Frame pop(String broker) {
        return ask(broker, RequestCode.POP_MESSAGE, popFields());
    }

    private long firstPopped(String broker) {
        var answer = pop(broker);
        assertThat(answer.code()).as(answer.remark()).isZero();
        return MessageCodec.queueOffset(answer.body(), 0);
    }

    private Frame query(String broker, int queueId) {
        return ask(broker, RequestCode.QUERY_CONSUMER_OFFSET, queue("pulls", queueId));
    }

    private void commit(String broker, int queueId, long offset) {
        var fields = queue("pulls", queueId).add("commitOffset", offset);
        var group = TestClient.bytes("{\"groupName\":\"pulls\"}");
        new TestClient(cluster, cluster.node(0))
                .ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.of("bname", broker), group);
        assertThat(ask(broker, RequestCode.UPDATE_CONSUMER_OFFSET, fields).code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
    }

    private void startBothGroups() {
        assertThat(pop(A).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
        commit(A, 0, offset(query(A, 0)));
    }

    @Test
    void a_group_starts_at_the_oldest_message_of_a_queue_that_was_added_while_it_was_away() {
        startBothGroups();
        setQueues(A, 3);
        overflow(A, 2);
        for (var node : cluster.nodes) node.cutPower();
        cluster.start();
        cluster.pass(Duration.ofSeconds(5));
        assertThat(firstPopped(A)).isEqualTo(oldest(A, 2));
        assertThat(offset(query(A, 2))).isEqualTo(oldest(A, 2));
    }

    @Test
    void a_group_starts_at_the_oldest_message_of_a_broker_name_that_was_added_while_it_was_away() {
        startBothGroups();
        addBrokerName();
        overflow(NEW, 0);
        assertThat(offset(query(NEW, 0))).isEqualTo(oldest(NEW, 0));
        assertThat(firstPopped(NEW)).isEqualTo(oldest(NEW, 0));
    }

    @Test
    void a_group_whose_offsets_are_older_than_the_records_of_starts_skips_nothing() {
        commit(A, 0, 0);
        overflow(B, 0);
        assertThat(offset(query(B, 0))).isEqualTo(oldest(B, 0));
    }

    @Test
    void a_group_whose_offset_cannot_be_stored_skips_nothing() {
        cluster = new TestCluster(
                ReplicationMode.RAFT,
                3,
                List.of(A, B),
                settings -> settings.with(settings.limits().with(Limit.MAX_CONSUMER_OFFSETS, 1)));
        start();
        commit(A, 0, offset(query(A, 0)));
        var progress = queue("pulls", 1).add("commitOffset", offset(query(A, 1)));
        assertThat(ask(A, RequestCode.UPDATE_CONSUMER_OFFSET, progress).code()).isEqualTo(ResponseCode.SYSTEM_BUSY);

        overflow(A, 1);

        assertThat(offset(query(A, 1))).isEqualTo(oldest(A, 1));
        var strict = queue("pulls", 1).add("setZeroIfNotFound", false);
        assertThat(ask(A, RequestCode.QUERY_CONSUMER_OFFSET, strict).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }

    @Test
    void pops_wait_for_a_hung_broker_name_only_within_the_memory_budget() {
        overflow(A, 0);
        assertThat(cluster.node(0).leads(0) && cluster.node(1).leads(1)).isTrue();
        cluster.node(1).machine.pause();
        var memory = cluster.node(0).machine.environment().memory();
        var producers = memory.open(MemoryShare.REQUESTS);
        producers.set(memory.limitBytes(MemoryShare.REQUESTS));
        var large =
                popFields().add("bname", A).add("unknown", "x".repeat(60_000)).build();
        var consumer = new TestClient(cluster, cluster.node(0));

        var pops = Stream.generate(() -> consumer.send(RequestCode.POP_MESSAGE, large))
                .limit(100)
                .toList();
        cluster.pass(Duration.ofMillis(100));

        assertThat(pops).filteredOn(pop -> !consumer.isAnswered(pop)).hasSizeBetween(1, 20);
        assertThat(consumer.answer(pops.getLast()).remark()).contains("memory budget for requests");
        cluster.pass(Duration.ofSeconds(10));
        assertThat(memory.usedBytes(MemoryShare.REQUESTS)).isEqualTo(producers.heldBytes());
        assertThat(pop(A).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);
    }

    @Test
    void a_new_group_skips_the_history_of_all_queues_in_whatever_order_it_reaches_them() {
        addBrokerName();
        overflow(A, 0, 1);
        overflow(NEW, 0);
        for (var broker : List.of(B, A, NEW)) assertThat(pop(broker).code()).isEqualTo(ResponseCode.POLLING_TIMEOUT);

        assertThat(query(A, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        commit(A, 0, 20);
        assertThat(query(A, 1).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
        assertThat(query(NEW, 0).code()).isEqualTo(ResponseCode.QUERY_NOT_FOUND);
    }
}
