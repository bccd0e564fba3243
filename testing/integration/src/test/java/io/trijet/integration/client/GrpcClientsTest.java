// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static io.trijet.integration.client.GrpcClients.body;
import static io.trijet.integration.client.GrpcClients.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.trijet.environment.Address;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.tree.SourceTree;
import io.trijet.tools.cli.Connections;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The official Java client of version 5 with its defaults, connected to the nodes without a proxy.
final class GrpcClientsTest {
    private static final Duration INVISIBLE = Duration.ofSeconds(20);
    private static final Duration RECALLED_WITHIN = Duration.ofSeconds(15);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final GrpcClients clients = new GrpcClients(SharedCluster.grpcEndpoints(), true);
    private final String topic = Clients.unique("grpc");
    private final String group = Clients.unique("cg");

    @BeforeEach
    void createTopic() throws Exception {
        try (Clients remoting = new Clients(SharedCluster.namesrv())) {
            remoting.producer().send(new Message(topic, "made".getBytes(UTF_8)));
        }
        SimpleConsumer first = clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL);
        assertThat(take(first, 1)).containsExactly("made");
    }

    @AfterEach
    void close() {
        clients.close();
    }

    private Producer producer() throws ClientException {
        return clients.producer(topic, _ -> TransactionResolution.COMMIT);
    }

    private static List<MessageView> receive(SimpleConsumer consumer, int count) {
        List<MessageView> all = new ArrayList<>();
        Awaitility.await().atMost(PATIENCE).until(() -> {
            for (MessageView message : consumer.receive(16, INVISIBLE)) {
                consumer.ack(message);
                all.add(message);
            }
            return all.size() >= count;
        });
        return all;
    }

    private static List<String> take(SimpleConsumer consumer, int count) {
        return receive(consumer, count).stream().map(GrpcClients::body).toList();
    }

    /// As the Go client does. The JDK's own client would refuse such a name.
    @Test
    void a_list_of_addresses_is_accepted_as_the_server_name_of_a_handshake() throws Exception {
        var endpoints = SharedCluster.grpcEndpoints();
        var node = Address.parse(endpoints.split(";", -1)[0]);
        var context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (var socket = (SSLSocket) context.getSocketFactory().createSocket(node.host(), node.port())) {
            var parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIServerName(0, endpoints.getBytes(UTF_8)) {}));
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);

            socket.startHandshake();

            assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
        }
    }

    @Test
    void the_pages_command_creates_an_ordered_group_whose_other_settings_stay() throws Exception {
        var name = Clients.unique("payments");
        var command = Files.readAllLines(SourceTree.root().resolve("docs/clients.md")).stream()
                .filter(line -> line.startsWith("./trijet group create"))
                .findFirst()
                .orElseThrow();

        assertThat(SharedCluster.trijet(command.replace("./trijet ", "")
                        .replace("payments", name)
                        .split(" ", -1)))
                .startsWith("0 ");
        assertThat(SharedCluster.trijet("group", "create", name, "--max-retries", "3"))
                .startsWith("0 ");

        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                Connections.admin(SharedCluster.namesrv()).groups())
                        .filteredOn(each -> each.name().equals(name))
                        .singleElement()
                        .satisfies(created -> {
                            assertThat(created.orderly()).isTrue();
                            assertThat(created.maxRetries()).isEqualTo(3);
                            assertThat(created.retryPolicy().orElseThrow().delaysMillis())
                                    .containsExactly(1_000L, 10_000L, 60_000L);
                        }));
    }

    @Test
    void mqadmin_shows_the_connections_of_its_consumers() {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(MqAdmin.run(SharedCluster.namesrv(), "consumerConnection -g " + group))
                        .contains("JAVA", "127.0.0.1:", topic));
    }

    @Test
    void mqadmin_gets_the_stacks_of_a_push_consumer_and_resends_it_a_message() throws Exception {
        var pushed = Clients.unique("cg");
        var bodies = new CopyOnWriteArrayList<String>();
        clients.pushConsumer(pushed, topic, message -> {
            bodies.add(body(message));
            return ConsumeResult.SUCCESS;
        });
        var id = producer().send(message(topic, "twice").build()).getMessageId();
        Awaitility.await().atMost(PATIENCE).until(() -> bodies.contains("twice"));
        var connections = MqAdmin.run(SharedCluster.namesrv(), "consumerConnection -g " + pushed);
        var clientId = connections
                .lines()
                .filter(line -> line.contains("JAVA"))
                .findFirst()
                .orElseThrow()
                .split(" ", -1)[0];
        var consumer = " -g " + pushed + " -i " + clientId;

        assertThat(MqAdmin.run(SharedCluster.namesrv(), "consumerStatus -s" + consumer))
                .contains("CONSUME_PASSIVELY", topic, "RocketmqMessageConsumption");
        assertThat(MqAdmin.run(
                        SharedCluster.namesrv(),
                        "queryMsgByUniqueKey -t " + topic + " -i " + id + " -g " + pushed + " -d " + clientId))
                .contains("CR_SUCCESS");
        assertThat(bodies).filteredOn("twice"::equals).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void grpc_and_remoting_clients_receive_each_others_messages() throws Exception {
        Producer producer = producer();
        producer.send(message(topic, "by gRPC")
                .setTag("t")
                .setKeys("k1", "k2")
                .addProperty("colour", "green")
                .build());
        Received received = new Received();
        try (Clients remoting = new Clients(SharedCluster.namesrv())) {
            var consumer = remoting.pushConsumer(Clients.unique("remoting"));
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(topic, "t");
            consumer.registerMessageListener(received.concurrently());
            consumer.start();
            var message = received.await(1).getFirst();
            assertThat(message.getKeys()).isEqualTo("k1 k2");
            assertThat(message.getProperty("colour")).isEqualTo("green");

            DefaultMQProducer other = remoting.producer();
            Message sent = new Message(topic, "u", "key", "x".repeat(10_000).getBytes(UTF_8));
            sent.putUserProperty("size", "10000");
            other.send(sent);
            SimpleConsumer simple = clients.simpleConsumer(
                    Clients.unique("cg"), topic, new FilterExpression("size > 9999", FilterExpressionType.SQL92));
            MessageView view = receive(simple, 1).getFirst();
            assertThat(body(view)).isEqualTo("x".repeat(10_000));
            assertThat(view.getTag()).hasValue("u");
            assertThat(view.getKeys()).containsExactly("key");
            assertThat(view.getProperties()).containsEntry("size", "10000");
            assertThat(view.getMessageId()).hasToString(sent.getProperty("UNIQ_KEY"));
        }
    }

    /// A simple consumer asks one broker name after the other, and does not have to wait at those that have nothing.
    @Test
    void each_receive_finds_the_message_in_any_queue() throws Exception {
        Producer producer = producer();
        SimpleConsumer consumer = clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL);
        for (int i = 0; i < 12; i++) {
            producer.send(message(topic, "m" + i).build());
            List<MessageView> got = consumer.receive(1, INVISIBLE);
            assertThat(got).extracting(GrpcClients::body).containsExactly("m" + i);
            consumer.ack(got.getFirst());
        }
    }

    @Test
    void receives_that_wait_get_one_message_each() throws Exception {
        SimpleConsumer consumer = clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL);
        List<CompletableFuture<List<MessageView>>> waiting = IntStream.range(0, 10)
                .mapToObj(_ -> consumer.receiveAsync(1, INVISIBLE))
                .toList();
        Producer producer = producer();
        for (int i = 0; i < 10; i++) producer.send(message(topic, "m" + i).build());
        List<String> got = new ArrayList<>();
        for (var each : waiting) for (var message : each.get()) got.add(body(message));
        assertThat(got)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 10).mapToObj(i -> "m" + i).toList());
    }

    @Test
    void a_push_consumer_gets_each_message_and_a_failed_one_again() throws Exception {
        Map<String, List<Integer>> attempts = new ConcurrentHashMap<>();
        clients.pushConsumer(group, topic, message -> {
            List<Integer> of =
                    attempts.computeIfAbsent(body(message), _ -> Collections.synchronizedList(new ArrayList<>()));
            of.add(message.getDeliveryAttempt());
            boolean isFailing = body(message).equals("m5") && of.size() < 3;
            return isFailing ? ConsumeResult.FAILURE : ConsumeResult.SUCCESS;
        });
        Producer producer = producer();
        for (int i = 0; i < 10; i++) producer.send(message(topic, "m" + i).build());
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> attempts.size() == 10
                        && attempts.getOrDefault("m5", List.of()).size() == 3);
        assertThat(attempts.remove("m5")).containsExactly(1, 2, 3);
        assertThat(attempts.values()).allMatch(tries -> tries.equals(List.of(1)));
    }

    @Test
    void messages_of_one_group_keep_their_order() throws Exception {
        Producer producer = producer();
        for (int i = 0; i < 20; i++)
            producer.send(message(topic, (i % 2) + "/" + i)
                    .setMessageGroup("g" + i % 2)
                    .build());
        List<String> got = take(clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL), 20);
        for (String key : List.of("0/", "1/"))
            assertThat(got.stream()
                            .filter(each -> each.startsWith(key))
                            .map(each -> Integer.parseInt(each.substring(2))))
                    .isSorted()
                    .hasSize(10);
    }

    @Test
    void a_delayed_message_comes_when_it_is_due_and_a_recalled_one_never() throws Exception {
        Producer producer = producer();
        long due = System.currentTimeMillis() + RECALLED_WITHIN.toMillis();
        var recalled = producer.send(
                message(topic, "recalled").setDeliveryTimestamp(due).build());
        producer.send(message(topic, "late").setDeliveryTimestamp(due).build());
        producer.recallMessage(topic, recalled.getRecallHandle());
        SimpleConsumer consumer = clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL);
        assertThat(take(consumer, 1)).containsExactly("late");
        assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(due);
        assertThat(consumer.receive(16, INVISIBLE)).isEmpty();
    }

    @Test
    void transactions_are_committed_rolled_back_and_asked_about() throws Exception {
        ConcurrentLinkedQueue<String> asked = new ConcurrentLinkedQueue<>();
        Producer producer = clients.producer(topic, message -> {
            asked.add(body(message));
            return TransactionResolution.COMMIT;
        });
        for (String body : List.of("commit", "roll back", "forgotten")) {
            Transaction transaction = producer.beginTransaction();
            producer.send(message(topic, body).build(), transaction);
            if (body.equals("commit")) transaction.commit();
            if (body.equals("roll back")) transaction.rollback();
        }
        SimpleConsumer consumer = clients.simpleConsumer(group, topic, FilterExpression.SUB_ALL);
        assertThat(take(consumer, 2)).containsExactlyInAnyOrder("commit", "forgotten");
        assertThat(asked).containsOnly("forgotten");
    }

    /// Its commands and programs, with another port: the consumer starts after the message was sent.
    @Test
    void the_quick_start_of_rocketmq_works() throws Exception {
        String port = SharedCluster.grpcEndpoints().split("[:;]", -1)[1];
        String made = Clients.unique("TestTopic");
        assertThat(MqAdmin.run(SharedCluster.namesrv(), "updatetopic -t " + made + " -c DefaultCluster"))
                .contains("success");
        try (GrpcClients user = new GrpcClients("localhost:" + port, true)) {
            user.producer(made, _ -> TransactionResolution.COMMIT)
                    .send(message(made, "messageBody")
                            .setKeys("messageKey")
                            .setTag("messageTag")
                            .build());
            ConcurrentLinkedQueue<String> received = new ConcurrentLinkedQueue<>();
            user.pushConsumer(Clients.unique("YourConsumerGroup"), made, message -> {
                received.add(body(message));
                return ConsumeResult.SUCCESS;
            });
            Awaitility.await().atMost(PATIENCE).until(() -> !received.isEmpty());
            assertThat(received).containsExactly("messageBody");
            assertThat(take(
                            user.simpleConsumer(Clients.unique("YourConsumerGroup"), made, FilterExpression.SUB_ALL),
                            1))
                    .containsExactly("messageBody");
        }
    }

    @Test
    void a_topic_that_does_not_exist_is_rejected_at_the_start() {
        assertThatThrownBy(() -> clients.producer(Clients.unique("nowhere"), _ -> TransactionResolution.COMMIT))
                .hasStackTraceContaining("No topic route info in name server for the topic: nowhere");
    }
}
