// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Status;
import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.ConsumeFrom;
import io.trijet.protocol.body.ConsumeType;
import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.message.MessageSysFlag;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Waiting and registered consumers up to their limits, on real nodes.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConsumerLimitsTest {
    private static final String GROUP = "crowd";
    private static final int PER_CONNECTION = 20_000;
    private static final byte[] NO_BODY = {};

    private final DefaultCluster cluster = DefaultCluster.start();
    private final NodePlan leader = cluster.leader();
    private final List<AutoCloseable> connections = new ArrayList<>();
    private String topic = "";
    private int topicCount;

    ConsumerLimitsTest() throws Exception {}

    @BeforeEach
    void createTopic() throws Exception {
        topic = "polled-" + topicCount++;
        cluster.nodes().createTopic(topic, 1);
        assertThat(connect()
                        .call(heartbeat("first", List.of(Subscription.ofTags(topic, "*", 1))))
                        .code())
                .isZero();
    }

    @AfterEach
    void the_nodes_recover() throws Exception {
        for (var connection : connections) connection.close();
        connections.clear();
        for (var node : cluster.nodes().plan().nodes())
            TestCluster.await(node.name() + " to free its memory")
                    .until(() -> cluster.usedBytes(node, "polls") == 0
                            && cluster.usedBytes(node, "clients") < 1 << 20
                            && cluster.usedBytes(node, "requests") < 1 << 20);
        cluster.requireUnharmed();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private RawClient connect() throws IOException {
        var client = new RawClient(leader.broker());
        connections.add(client);
        return client;
    }

    private RawGrpcClient connectGrpc() throws IOException {
        var client = new RawGrpcClient(leader.grpc());
        connections.add(client);
        return client;
    }

    private static Frame heartbeat(String clientId, List<Subscription> wanted) {
        var consumer = new ConsumerRegistration(
                GROUP,
                ConsumeType.CONSUME_PASSIVELY,
                MessageModel.BROADCASTING,
                ConsumeFrom.CONSUME_FROM_LAST_OFFSET,
                wanted);
        return RawClient.request(RequestCode.HEART_BEAT, NO_BODY)
                .withBody(new Heartbeat(clientId, List.of(), List.of(consumer), 0, false).encode());
    }

    /// A request that waits for the topic's first message. `changes` are further fields.
    private Frame poll(int code, String... changes) {
        var fields = Fields.builder()
                .add("consumerGroup", GROUP)
                .add("topic", topic)
                .add("queueId", 0)
                .add("queueOffset", 0)
                .add("maxMsgNums", 32)
                .add("sysFlag", PullSysFlag.SUSPEND)
                .add("commitOffset", 0)
                .add("suspendTimeoutMillis", 20_000)
                .add("subVersion", 1)
                .add("expressionType", "TAG")
                .add("invisibleTime", 60_000)
                .add("pollTime", 20_000);
        return RawClient.request(code, NO_BODY)
                .withFields(fields.addAll(Fields.of(changes)).build());
    }

    private GrpcRequest receive() {
        return GrpcRequest.receive(GROUP, topic, cluster.nodes().plan().firstBrokerName());
    }

    private static void assertFull(Frame response, String why) {
        assertThat(response.remark()).contains(why);
        assertThat(response.code()).isEqualTo(ResponseCode.POLLING_FULL);
    }

    /// Reads on all connections at once, and counts the responses by their code.
    private static Map<Integer, Integer> readAll(List<RawClient> clients, int countEach) throws Exception {
        var counts = new ConcurrentHashMap<Integer, Integer>();
        try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
            var all = clients.stream()
                    .map(client -> readers.submit(() -> {
                        for (int i = 0; i < countEach; i++)
                            counts.merge(client.read().code(), 1, Integer::sum);
                        return client;
                    }))
                    .toList();
            for (var each : all) each.get();
        }
        return counts;
    }

    @ParameterizedTest
    @ValueSource(ints = {ResponseCode.SUCCESS, ResponseCode.PULL_NOT_FOUND})
    @Tag("limit:max-waiting-pulls")
    @Tag("limit:max-waiting-pulls-per-connection")
    void a_hundred_thousand_pulls_wait_until_one_message_wakes_them_or_they_expire(int outcome) throws Exception {
        var pull = poll(RequestCode.PULL_MESSAGE);
        var clients = new ArrayList<RawClient>();
        for (int i = 0; i < 5; i++) {
            var client = connect();
            clients.add(client);
            client.startWriting(PER_CONNECTION + 1, _ -> pull).get();
            var rejected = client.read();
            assertFull(rejected, i < 4 ? "max-waiting-pulls-per-connection = 20000" : "max-waiting-pulls = 100000");
            assertThat(rejected.opaque()).isEqualTo(PER_CONNECTION);
        }
        assertFull(connect().call(pull), "max-waiting-pulls = 100000");
        if (outcome == ResponseCode.SUCCESS)
            assertThat(connect().call(RawClient.send(topic, 0, new byte[1024])).code())
                    .isZero();
        assertThat(readAll(clients, PER_CONNECTION)).isEqualTo(Map.of(outcome, 100_000));
    }

    @Test
    @Tag("limit:max-waiting-pull-bytes")
    void pulls_with_large_filters_wait_within_one_budget_for_all_broker_names() throws Exception {
        var tags = IntStream.range(0, 5000).mapToObj(Integer::toString).collect(Collectors.joining("||"));
        var client = connect();
        for (var name : cluster.nodes().plan().brokerNames()) {
            var pull = poll(RequestCode.PULL_MESSAGE, "sysFlag", "6", "subscription", tags, "bname", name);
            client.startWriting(400, _ -> pull).get();
        }
        for (int i = 0; i < 900; i++) assertFull(client.read(), "memory budget for polls");
        assertThat(cluster.usedBytes(leader, "polls")).isBetween(78L << 20, 87L << 20);
    }

    @Test
    void pops_wait_within_the_budget() throws Exception {
        connect().call(poll(RequestCode.POP_MESSAGE, "pollTime", "0"));
        var pop = poll(RequestCode.POP_MESSAGE, "attemptId", "a".repeat(128));
        Frame rejected;
        do {
            var client = connect();
            var _ = client.startWriting(PER_CONNECTION + 1, _ -> pop);
            rejected = client.read();
        } while (String.valueOf(rejected.remark()).contains("per-connection"));
        assertFull(rejected, "memory budget for polls");
    }

    @Test
    void thirty_thousand_push_receives_wait_on_a_node_with_little_state() throws Exception {
        connect().call(poll(RequestCode.POP_MESSAGE, "pollTime", "0"));
        var receive =
                GrpcRequest.pushReceive(GROUP, topic, cluster.nodes().plan().firstBrokerName());
        var calls = new ArrayList<CompletableFuture<Status>>();
        while (calls.size() < 30_000) {
            var client = connectGrpc();
            for (int i = 0; i < 500; i++) calls.add(client.call(receive));
            client.call(GrpcRequest.EMPTY).get();
        }

        assertThat(calls.stream().map(call -> call.join().getCode()).distinct())
                .containsExactly(Code.MESSAGE_NOT_FOUND);
    }

    @Test
    void a_thousand_receives_of_a_compressed_backlog_are_served_or_busy() throws Exception {
        var zipped = new ByteArrayOutputStream();
        try (var out = new DeflaterOutputStream(zipped)) {
            out.write(new byte[4_000_000]);
        }
        connect().call(poll(RequestCode.POP_MESSAGE, "pollTime", "0"));
        var plain = RawClient.send(topic, 0, zipped.toByteArray());
        var send = plain.withFields(Fields.builder()
                .addAll(plain.fields())
                .add("f", MessageSysFlag.COMPRESSED)
                .build());
        assertThat(connect().pipeline(1000, _ -> send)).allMatch(response -> response.code() == ResponseCode.SUCCESS);
        var client = connectGrpc();
        var calls = Stream.generate(() -> client.call(receive())).limit(1000).toList();
        assertThat(calls.stream().map(call -> call.join().getCode()))
                .contains(Code.OK)
                .isSubsetOf(Code.OK, Code.TOO_MANY_REQUESTS);
    }

    @Test
    @Tag("limit:max-clients")
    void twenty_thousand_clients_register_and_keep_their_registrations() throws Exception {
        var client = connectGrpc();
        var heartbeat = GrpcRequest.of(
                "Heartbeat",
                HeartbeatRequest.newBuilder()
                        .setClientType(ClientType.PUSH_CONSUMER)
                        .setGroup(Resource.newBuilder().setName(GROUP)));
        var calls = new ArrayList<CompletableFuture<Status>>();
        for (int i = 0; i <= 20_000; i++) {
            client.callAs("consumer-" + i);
            calls.add(client.call(heartbeat));
            if (i % 500 == 0) calls.getLast().get();
        }
        assertThat(calls.getLast().get().getCode()).isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(calls.getLast().get().getMessage()).contains("max-clients = 20000");
        client.callAs("consumer-0");
        assertThat(client.call(heartbeat).get().getCode()).isEqualTo(Code.OK);
    }

    @Test
    @Tag("limit:max-registered-bytes")
    void registrations_take_32_mebibytes_and_every_node_copies_them() throws Exception {
        Frame response;
        do {
            int number = connections.size();
            var wanted = IntStream.range(0, 1000)
                    .mapToObj(i -> Subscription.ofTags("topic-" + i, "created || paid", number))
                    .toList();
            response = connect().call(heartbeat("consumer-" + number, wanted));
        } while (response.code() == ResponseCode.SUCCESS);
        assertThat(response.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
        assertThat(response.remark()).contains("max-registered-bytes is 33554432");
        for (var node : cluster.nodes().plan().nodes())
            TestCluster.await(node.name() + " to have them").until(() -> cluster.usedBytes(node, "clients") > 24 << 20);
    }
}
