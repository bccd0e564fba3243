// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.EditRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Permission;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Topics and groups that are created again while their deletion is on its way to the other broker names.
final class RecreationTest {
    private static final Edit TOPIC = new Edit.PutTopic(
            TopicConfig.of("T", 1, Permission.READ_WRITE),
            ConfigPatch.NONE,
            Edit.Mode.CREATE_OR_ALTER,
            BrokerSelection.ALL);
    private static final Edit GROUP =
            new Edit.PutGroup(GroupConfig.named("G"), ConfigPatch.NONE, Edit.Mode.CREATE_OR_ALTER, BrokerSelection.ALL);
    private static final Duration STALL = Duration.ofSeconds(6);
    private static final Fields QUEUE = Fields.of("topic", "T", "queueId", "0");

    private final TestCluster cluster = new TestCluster(
            ReplicationMode.RAFT, 3, List.of("broker-a", "broker-b", "broker-c"), UnaryOperator.identity());

    @BeforeEach
    void start() {
        cluster.node(0).machine.loops(16);
        cluster.start();
        apply(TOPIC);
        apply(GROUP);
        assertThat(leader(2).sendMessage("T", "old").code()).isZero();
    }

    @Test
    void a_late_deletion_keeps_the_messages_of_the_new_topic() {
        var operator = leader(0);
        int deletion = deleteLate(operator, new Edit.DeleteTopic("T", BrokerSelection.ALL));
        apply(TOPIC);
        assertThat(leader(2).sendMessage("T", "new").code()).isZero();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(firstOffset()).isLessThanOrEqualTo(1);
        assertThat(operator.answer(deletion).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
    }

    @Test
    void a_late_deletion_keeps_the_offsets_of_the_new_group() {
        deleteLate(leader(0), new Edit.DeleteGroup("G", true, BrokerSelection.ALL));
        apply(GROUP);
        var offset = Fields.builder()
                .addAll(QUEUE)
                .add("consumerGroup", "G")
                .add("commitOffset", 1)
                .build();
        assertThat(leader(2).ask(RequestCode.UPDATE_CONSUMER_OFFSET, offset).code())
                .isZero();
        cluster.pass(Duration.ofSeconds(3));

        assertThat(cluster.node(2).shard(2).state().offsetsOf("G")).isNotEmpty();
    }

    @Test
    void a_shard_keeps_its_messages_if_it_gets_no_read_index() {
        deleteLate(leader(0), new Edit.DeleteTopic("T", BrokerSelection.ALL));
        stallFirstShard();
        cluster.pass(STALL.multipliedBy(2));

        assertThat(cluster.node(0).shard(0).state().catalog().topic("T")).isNull();
        apply(TOPIC);
        assertThat(firstOffset()).isZero();
    }

    @Test
    void a_send_is_abandoned_and_never_stored_if_the_creation_of_its_topic_gets_no_response() {
        var producer = leader(2);
        stallFirstShard();
        int send = producer.sendMessage("U", 0, "abandoned", MessageProperties.NONE);
        cluster.pass(STALL.multipliedBy(2));

        assertThat(producer.isClosed).isTrue();
        assertThat(producer.isAnswered(send)).isFalse();
        assertThat(TestClient.field(leader(2).sendMessage("U", "next"), "queueOffset"))
                .isEqualTo("0");
    }

    @Test
    void automatic_creation_waits_for_the_deletion() {
        var operator = leader(0);
        int deletion = deleteLate(operator, new Edit.DeleteTopic("T", BrokerSelection.ALL));
        var producers = List.of(leader(0), leader(2));
        var sends = new ArrayList<Integer>();
        for (var producer : producers) sends.add(producer.sendMessage("T", 0, "new", MessageProperties.NONE));

        for (int i = 0; i < sends.size(); i++)
            assertThat(producers.get(i).await(sends.get(i)).code()).isZero();
        assertThat(operator.await(deletion).code()).isZero();
        assertThat(firstOffset()).isOne();
    }

    @Test
    void automatic_creation_waits_for_a_deletion_by_mqadmin() {
        var operator = leader(0);
        delayCleanup();
        int deletion = operator.send(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", "T", "bname", "broker-c"));
        cluster.pass(Duration.ofMillis(100));

        assertThat(leader(2).sendMessage("T", "new").code()).isZero();
        assertThat(operator.await(deletion).code()).isZero();
        assertThat(firstOffset()).isOne();
    }

    @Test
    void a_deletion_by_mqadmin_works_before_the_upgrade_is_finished() throws Exception {
        for (int level : List.of(1, FeatureLevel.ACCOUNTS - 1)) {
            var older = new TestCluster(
                    ReplicationMode.RAFT, 3, cluster.node(0).config.shards(), UnaryOperator.identity());
            for (var node : older.nodes) FeatureLevel.begin(node.machine.disk(), level);
            older.start();
            var client = new TestClient(older, older.node(2), 2);
            assertThat(client.sendMessage("T", "old").code()).isZero();
            assertThat(client.ask(RequestCode.DELETE_TOPIC_IN_BROKER, QUEUE).code())
                    .isZero();
            assertThat(client.sendMessage("T", "new").code()).isZero();
            older.pass(Duration.ofSeconds(1));

            assertThat(TestClient.field(client.ask(RequestCode.GET_MIN_OFFSET, QUEUE), "offset"))
                    .isEqualTo("1");
        }
    }

    @Test
    void a_running_producer_does_not_fail_a_deletion_before_the_upgrade_is_finished() throws Exception {
        var older =
                new TestCluster(ReplicationMode.RAFT, 3, cluster.node(0).config.shards(), UnaryOperator.identity());
        for (var node : older.nodes) FeatureLevel.begin(node.machine.disk(), FeatureLevel.ACCOUNTS - 1);
        for (var node : older.nodes) node.machine.loops(16);
        older.start();
        var producer = new TestClient(older, older.node(2), 2);
        var operator = new TestClient(older, older.node(1), 2);
        assertThat(producer.sendMessage("T", "old").code()).isZero();
        older.node(0)
                .machine
                .lane("broker-c")
                .stallUntil(older.world.nanos() + Duration.ofMillis(800).toNanos());
        int deletion = operator.send(RequestCode.DELETE_TOPIC_IN_BROKER, QUEUE);
        older.pass(Duration.ofMillis(100));
        // A second request for the deletion, from the operator's node, would arrive after the topic's creation.
        older.node(1)
                .machine
                .lane("broker-a")
                .stallUntil(older.world.nanos() + Duration.ofMillis(900).toNanos());

        assertThat(producer.sendMessage("T", "new").code()).isZero();
        assertThat(operator.await(deletion).code()).isZero();
        older.pass(Duration.ofSeconds(1));
        assertThat(TestClient.field(producer.ask(RequestCode.GET_MIN_OFFSET, QUEUE), "offset"))
                .isEqualTo("1");
    }

    @Test
    void a_deletion_for_each_broker_name_works_while_the_first_log_ends_with_messages() {
        for (int shard = 2; shard >= 0; shard--) {
            assertThat(leader(0).sendMessage("T", "more").code()).isZero();
            var group = Fields.of("groupName", "G", "cleanOffset", "true");
            assertThat(leader(shard)
                            .ask(RequestCode.DELETE_SUBSCRIPTIONGROUP, group)
                            .code())
                    .isZero();
            for (var topic : List.of("%RETRY%G", "%DLQ%G", "T")) {
                assertThat(leader(0).sendMessage("T", "more").code()).isZero();
                assertThat(leader(shard)
                                .ask(RequestCode.DELETE_TOPIC_IN_BROKER, Fields.of("topic", topic))
                                .code())
                        .isZero();
            }
        }
        apply(TOPIC);
        assertThat(firstOffset()).isOne();
    }

    @Test
    void a_heartbeat_creates_a_group_again_only_after_its_deletion() {
        var operator = leader(0);
        int deletion = deleteLate(operator, new Edit.DeleteGroup("G", true, BrokerSelection.ALL));
        heartbeat();
        assertThat(operator.await(deletion).code()).isZero();
        assertThat(cluster.node(0).shard(0).state().catalog().group("G")).isNull();
        heartbeat();
        assertThat(cluster.node(0).shard(0).state().catalog().group("G")).isNotNull();
    }

    @Test
    void a_deletion_works_without_elections() {
        for (var mode : List.of(ReplicationMode.ASYNC, ReplicationMode.SYNC)) {
            var other = new TestCluster(mode, 3, cluster.node(0).config.shards(), UnaryOperator.identity());
            other.start();
            var client = new TestClient(other, other.node(2), 2);
            assertThat(client.sendMessage("T", "old").code()).isZero();
            assertThat(client.ask(RequestCode.DELETE_TOPIC_IN_BROKER, QUEUE).code())
                    .isZero();
        }
    }

    private void heartbeat() {
        var consumer = new ConsumerRegistration(
                "G",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                List.of());
        var body = new Heartbeat("c1", List.of(), List.of(consumer), 0, false).encode();
        assertThat(leader(1).ask(RequestCode.HEART_BEAT, Fields.NONE, body).code())
                .isZero();
    }

    private int deleteLate(TestClient operator, Edit edit) {
        delayCleanup();
        int number = send(operator, edit);
        cluster.pass(Duration.ofMillis(100));
        return number;
    }

    /// Stalls the lane that forwards the first node's requests to the leader of `broker-c`.
    private void delayCleanup() {
        var lane = cluster.node(0).machine.lane("broker-c");
        lane.stallUntil(cluster.world.nanos() + Duration.ofMillis(800).toNanos());
    }

    /// Stalls a majority of the first shard's replicas for longer than the request timeout.
    private void stallFirstShard() {
        for (int node = 0; node < 2; node++)
            cluster.node(node).machine.lane("broker-a").stallUntil(cluster.world.nanos() + STALL.toNanos());
    }

    private void apply(Edit edit) {
        var client = leader(0);
        assertThat(client.await(send(client, edit)).code()).isZero();
    }

    private static int send(TestClient client, Edit edit) {
        var request = new EditRequest.ApplyEdits(List.of(edit), ExpectedState.ANY);
        return client.send(request.code(), Fields.NONE, request.encode(), 0);
    }

    private long firstOffset() {
        cluster.pass(Duration.ofSeconds(1));
        return Long.parseLong(TestClient.field(leader(2).ask(RequestCode.GET_MIN_OFFSET, QUEUE), "offset"));
    }

    private TestClient leader(int shard) {
        return new TestClient(cluster, cluster.node(shard), shard);
    }
}
