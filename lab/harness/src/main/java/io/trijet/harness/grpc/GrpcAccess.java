// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.grpc;

import io.trijet.harness.evidence.MessageBody;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.protocol.access.Credentials;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ClientTls;
import java.util.Map;
import java.util.Optional;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.producer.Producer;

/// The connection settings of official version 5 clients: the nodes' gRPC endpoints, and the user to authenticate as.
/// All other settings are the clients' defaults, except that TLS is used only if this process uses it.
public record GrpcAccess(String endpoints, Optional<Credentials> user) {
    public static final ClientServiceProvider SDK = ClientServiceProvider.loadService();

    public ClientConfiguration configuration() {
        var settings = ClientConfiguration.newBuilder().setEndpoints(endpoints).enableSsl(ClientTls.isOn());
        user.ifPresent(
                own -> settings.setCredentialProvider(new StaticSessionCredentialsProvider(own.user(), own.secret())));
        return settings.build();
    }

    public Producer producer(String topic) throws Failure {
        try {
            return SDK.newProducerBuilder()
                    .setClientConfiguration(configuration())
                    .setTopics(topic)
                    .build();
        } catch (ClientException | IllegalStateException e) {
            throw unreachable("producer", e);
        }
    }

    /// Starts a push consumer, which immediately begins delivering messages to `listener`.
    public PushConsumer pushConsumer(String group, String topic, MessageListener listener) throws Failure {
        try {
            return SDK.newPushConsumerBuilder()
                    .setClientConfiguration(configuration())
                    .setConsumerGroup(group)
                    .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                    .setMessageListener(listener)
                    .build();
        } catch (ClientException | IllegalStateException e) {
            throw unreachable("consumer", e);
        }
    }

    /// Returns the error for a client that failed to start. The client throws `IllegalStateException` if it cannot
    /// reach the cluster.
    private Failure unreachable(String what, Exception e) {
        return new Failure(
                ExitCode.UNREACHABLE,
                "a version 5 " + what + " failed to start at " + endpoints + ": " + e.getMessage(),
                "try again in a moment",
                e);
    }

    /// Sends one message and returns the outcome.
    public static SentMessage send(Producer producer, String topic, SentMessageId id, int bodyBytes) {
        var message = SDK.newMessageBuilder()
                .setTopic(topic)
                .setKeys(id.toString())
                .setBody(MessageBody.of(id, bodyBytes))
                .build();
        long began = System.nanoTime();
        try {
            producer.send(message);
            return SentMessage.unplaced(id, began, "");
        } catch (ClientException | RuntimeException e) {
            return SentMessage.unplaced(id, began, e.toString());
        }
    }

    public static void close(AutoCloseable client) {
        try {
            client.close();
        } catch (Exception e) { // `close` declares `Exception`.
            System.err.println("trijet: a version 5 client did not shut down cleanly: " + e.getMessage());
        }
    }
}
