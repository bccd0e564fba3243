// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trijet.integration.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionChecker;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.awaitility.Awaitility;

/// Makes official clients of version 5, which speak gRPC, and closes them all in the end.
public final class GrpcClients implements AutoCloseable {
    public static final ClientServiceProvider SDK = ClientServiceProvider.loadService();

    private final ClientConfiguration configuration;
    private final Deque<AutoCloseable> clients = new ArrayDeque<>();

    /// `useTls` is what clients do unless told otherwise.
    public GrpcClients(String endpoints, boolean useTls) {
        this(ClientConfiguration.newBuilder().setEndpoints(endpoints).enableSsl(useTls));
    }

    /// With patience for a busy machine.
    public GrpcClients(ClientConfigurationBuilder settings) {
        configuration = settings.setRequestTimeout(Duration.ofSeconds(10)).build();
    }

    /// Sends a message through each node. The first request to a node that nobody has used yet may take more than the
    /// 3 s that clients give it, on a busy machine.
    public static void awaitFirstSends(String endpoints, String topic) {
        for (String node : endpoints.split(";", -1)) {
            try (GrpcClients patient = new GrpcClients(node, true)) {
                Awaitility.await("the first send to " + node)
                        .atMost(TestCluster.PATIENCE)
                        .ignoreExceptions()
                        .until(() -> patient.producer(topic, _ -> TransactionResolution.COMMIT)
                                        .send(message(topic, "warm").build())
                                != null);
            }
        }
    }

    public Producer producer(String topic, TransactionChecker checker) throws ClientException {
        return closed(SDK.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(topic)
                .setTransactionChecker(checker)
                .build());
    }

    public SimpleConsumer simpleConsumer(String group, String topic, FilterExpression filter) throws ClientException {
        return closed(SDK.newSimpleConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(group)
                .setAwaitDuration(Duration.ofSeconds(5))
                .setSubscriptionExpressions(Map.of(topic, filter))
                .build());
    }

    public PushConsumer pushConsumer(String group, String topic, MessageListener listener) throws ClientException {
        return closed(SDK.newPushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(group)
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setMessageListener(listener)
                .build());
    }

    private <C extends AutoCloseable> C closed(C client) {
        clients.push(client);
        return client;
    }

    public static MessageBuilder message(String topic, String body) {
        return SDK.newMessageBuilder().setTopic(topic).setBody(body.getBytes(UTF_8));
    }

    public static String body(MessageView message) {
        return UTF_8.decode(message.getBody()).toString();
    }

    /// All at once: a push consumer waits for its last polls.
    @Override
    public void close() {
        var closed = clients.stream()
                .map(client -> CompletableFuture.runAsync(() -> close(client), Thread::startVirtualThread))
                .toList();
        clients.clear();
        closed.forEach(CompletableFuture::join);
    }

    private static void close(AutoCloseable client) {
        try {
            client.close();
        } catch (Exception e) {
            throw new AssertionError("a client cannot be closed", e);
        }
    }
}
