// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.cluster.config.NodeList;
import io.trijet.environment.Address;
import io.trijet.environment.NodeId;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageProperties;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.ReplicationMode;
import io.trijet.replication.mode.ReplicationFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.UnaryOperator;

/// Three `raft` nodes with the topic `T`, whose retention a test can make delete messages. The group `pulls` uses
/// offsets, and `pops` pops.
final class AgingCluster {
    static final String A = "broker-a";
    static final String B = "broker-b";
    static final String NEW = "broker-c";

    final TestCluster cluster;

    AgingCluster(int level, UnaryOperator<NodeConfig.Settings> change) {
        cluster = new TestCluster(ReplicationMode.RAFT, 3, List.of(A, B), change);
        try {
            for (var node : cluster.nodes) FeatureLevel.begin(node.machine.disk(), level);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        cluster.opener = ReplicationFactory::open;
        cluster.start();
        setQueues(A, 2);
        setQueues(B, 2);
    }

    Frame ask(String broker, int code, Fields.Builder fields) {
        return new TestClient(cluster, cluster.node(0))
                .ask(code, fields.add("bname", broker).build());
    }

    void setQueues(String broker, int count) {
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

    void addBrokerName() {
        var members = new LinkedHashMap<NodeId, Address>();
        for (var node : cluster.nodes) {
            var clients = node.config.own().broker();
            members.put(node.config.self(), new Address(clients.host(), clients.port() + 1));
        }
        cluster.node(0).broker().proposeNodes(NodeList.formed(members).withShard(NEW), _ -> {});
        cluster.pass(Duration.ofSeconds(65));
    }

    static Fields.Builder queue(String group, int queueId) {
        return Fields.builder().add("consumerGroup", group).add("topic", "T").add("queueId", queueId);
    }

    /// Sends to the queues until retention has deleted the oldest messages of each.
    void overflow(String broker, int... queueIds) {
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

    /// Registers a pull consumer that subscribes to the topic, and waits until every node knows it.
    void subscribe(TestClient client, String group) {
        var consumer = new ConsumerRegistration(
                group,
                ConsumeType.CONSUME_ACTIVELY,
                MessageModel.CLUSTERING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                List.of(Subscription.ofTags("T", Subscription.ALL, 1)));
        var heartbeat = new Heartbeat("c", List.of(), List.of(consumer), 0, false);
        client.ask(RequestCode.HEART_BEAT, Fields.NONE, heartbeat.encode());
        cluster.pass(Duration.ofMillis(5));
    }

    long oldest(String broker, int queueId) {
        return offset(ask(broker, RequestCode.GET_MIN_OFFSET, queue("", queueId)));
    }

    static long offset(Frame answer) {
        assertThat(answer.code()).as(answer.remark()).isZero();
        return Long.parseLong(TestClient.field(answer, "offset"));
    }

    /// As a version 5 client does.
    static Fields.Builder popFields() {
        return queue("pops", -1)
                .add("maxMsgNums", 1)
                .add("invisibleTime", 3_600_000)
                .add("initMode", 1);
    }

    Frame pop(String broker) {
        return ask(broker, RequestCode.POP_MESSAGE, popFields());
    }

    long firstPopped(String broker) {
        var answer = pop(broker);
        assertThat(answer.code()).as(answer.remark()).isZero();
        return MessageCodec.queueOffset(answer.body(), 0);
    }

    Frame query(String broker, int queueId) {
        return ask(broker, RequestCode.QUERY_CONSUMER_OFFSET, queue("pulls", queueId));
    }

    void commit(String broker, int queueId, long offset) {
        var fields = queue("pulls", queueId).add("commitOffset", offset);
        var group = TestClient.bytes("{\"groupName\":\"pulls\"}");
        new TestClient(cluster, cluster.node(0))
                .ask(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Fields.of("bname", broker), group);
        assertThat(ask(broker, RequestCode.UPDATE_CONSUMER_OFFSET, fields).code())
                .isZero();
        cluster.pass(Duration.ofSeconds(1));
    }
}
