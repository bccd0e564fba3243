// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.broker.log.QueuePage;
import io.trijet.broker.log.QueuePage.Start;
import io.trijet.cluster.activity.Backlogs;
import io.trijet.environment.NodeId;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.ConsoleRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.OperatorCall;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.GroupActivity;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.KvTable;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.replication.ReplicationMode;
import io.trijet.storage.index.QueueKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Requests that a node makes for operators, whether it leads or not.
class OperatorRequestsTest {
    private static final QueueKey QUEUE = new QueueKey("T", 0);

    private final TestCluster cluster = new TestCluster(ReplicationMode.SYNC, 3, UnaryOperator.identity());

    @BeforeEach
    void start() {
        cluster.start();
        var client = new TestClient(cluster, cluster.node(0));
        for (int number = 0; number < 5; number++) client.sendMessage("T", "message " + number);
        cluster.pass(Duration.ofSeconds(1));
    }

    private Optional<Map<String, String>> runtimeInfo(int asker, int member) {
        return ask(asker, member, new AdminRequest.BrokerRuntimeInfo()).map(KvTable::table);
    }

    @Test
    void a_request_for_one_member_is_served_by_that_member_through_any_node() {
        for (int asker = 0; asker < 3; asker++) {
            assertThat(runtimeInfo(asker, 0).orElseThrow()).containsEntry("brokerActive", "true");
            assertThat(runtimeInfo(asker, 1).orElseThrow()).containsEntry("brokerActive", "false");
        }
    }

    @Test
    void a_request_for_a_member_that_is_down_has_no_result() {
        cluster.node(0).kill();
        cluster.pass(Duration.ofSeconds(1));
        cluster.node(1).broker().promote(TestCluster.SHARD, true, _ -> {});
        cluster.until(() -> cluster.node(1).leads(0));

        assertThat(runtimeInfo(1, 0)).isEmpty();
        assertThat(runtimeInfo(2, 0)).isEmpty();
    }

    private QueuePage read(int node, Start start, boolean isBackwards, int count) {
        var read = new ArrayList<QueuePage>();
        cluster.node(node)
                .broker()
                .queuePage(TestCluster.SHARD, new QueuePage.Range(QUEUE, start, isBackwards, count), read::add);
        cluster.until(() -> !read.isEmpty());
        return read.getFirst();
    }

    private static List<Long> offsets(QueuePage page) {
        return page.messages().stream()
                .map(message -> MessageCodec.queueOffset(message, 0))
                .toList();
    }

    @Test
    void a_follower_without_a_leader_shows_the_messages_of_a_queue_in_both_directions() {
        cluster.node(0).kill();
        cluster.pass(Duration.ofSeconds(1));

        var first = read(1, new Start.Offset(0), false, 2);
        assertThat(offsets(first)).containsExactly(0L, 1L);
        assertThat(first.isAtEnd()).isFalse();
        var rest = read(1, new Start.Offset(first.next()), false, 10);
        assertThat(offsets(rest)).containsExactly(2L, 3L, 4L);
        assertThat(rest.isAtEnd()).isTrue();

        var newest = read(1, new Start.Time(Long.MAX_VALUE), true, 2);
        assertThat(offsets(newest)).containsExactly(4L, 3L);
        assertThat(offsets(read(1, new Start.Offset(newest.next()), true, 10))).containsExactly(2L, 1L, 0L);
        assertThat(read(1, new Start.Time(Long.MAX_VALUE), false, 10).messages())
                .isEmpty();
    }

    @Test
    void a_search_by_time_that_meets_a_damaged_message_returns_all_intact_candidates() {
        cluster.node(0).kill();
        cluster.node(2).kill();
        cluster.node(1).rot("message 2");
        assertThat(offsets(read(1, new Start.Time(1), false, 10))).containsExactly(0L, 1L, 3L, 4L);
        assertThat(offsets(read(1, new Start.Time(1), true, 10))).containsExactly(4L, 3L, 1L, 0L);
    }

    @Test
    void the_producers_of_a_topic_are_listed_with_their_messages_to_that_topic() {
        new TestClient(cluster, cluster.node(0)).sendMessage("other", "m");
        var listed = ask(1, 0, new ConsoleRequest.ProducersOfTopic("T")).orElseThrow();

        assertThat(listed.producers()).singleElement().satisfies(producer -> {
            assertThat(producer.host()).isEqualTo("10.0.1.1");
            assertThat(producer.messages()).isEqualTo(5);
        });
    }

    @Test
    void a_counted_standstill_is_reported_only_while_the_group_is_at_its_offset() {
        var standing = Map.of("g", Map.of(QUEUE, new Backlogs.Standstill(2, 9_000, -1, 0)));
        cluster.node(0)
                .broker()
                .parts()
                .backlogs()
                .publish(Map.of(TestCluster.SHARD, new Backlogs.Backlog(3, standing, new TreeMap<>())));

        assertThat(standsMillisAt(2)).isEqualTo(9_000);
        assertThat(standsMillisAt(3)).isZero();
    }

    private long standsMillisAt(int offset) {
        var client = new TestClient(cluster, cluster.node(0));
        var consumer = new ConsumerRegistration(
                "g",
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_FIRST_OFFSET,
                List.of(Subscription.ofTags("T", "*", 1)));
        client.ask(
                RequestCode.HEART_BEAT,
                Fields.NONE,
                new Heartbeat("c1", List.of(), List.of(consumer), 0, false).encode());
        var commit =
                Fields.of("consumerGroup", "g", "topic", "T", "queueId", "0", "commitOffset", Integer.toString(offset));
        assertThat(client.ask(RequestCode.UPDATE_CONSUMER_OFFSET, commit).code())
                .isZero();
        cluster.pass(Duration.ofSeconds(6));
        var activity = ask(1, 0, new ConsoleRequest.DescribeGroupActivity("g")).orElseThrow();
        return activity.queues().stream()
                .mapToLong(GroupActivity.Queue::standsMillis)
                .max()
                .orElseThrow();
    }

    private <T> Optional<T> ask(int asker, int member, OperatorCall<T> call) {
        var results = new ArrayList<Result>();
        cluster.node(asker)
                .broker()
                .requests()
                .submitTo(new NodeId("n" + member), TestCluster.SHARD, call, results::add);
        cluster.until(() -> !results.isEmpty());
        return call.outcome(results.getFirst()).value();
    }
}
