// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.application;

import io.trijet.harness.grpc.GrpcAccess;
import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.tools.wire.OwnCredentials;
import java.time.Duration;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.SendReceipt;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;
import org.apache.rocketmq.client.java.impl.producer.SendReceiptImpl;
import org.apache.rocketmq.client.java.message.MessageViewImpl;
import org.apache.rocketmq.client.java.route.MessageQueueImpl;

/// Starts a producer or consumer of the version 5 (gRPC) client, with its default settings.
record Version5Clients(ApplicationContext context, ClientRole role) {
    /// A simple consumer's long poll and batch size, which have no defaults.
    private static final Duration AWAIT = Duration.ofSeconds(5);

    private static final int BATCH_COUNT = 16;

    AutoCloseable start() throws ClientException {
        if (role.kind().isProducer()) return startProducer();
        return role.kind() == ClientKind.SIMPLE ? startSimple() : startPush();
    }

    private ClientConfiguration configuration() {
        return new GrpcAccess(context.endpoints(), OwnCredentials.known()).configuration();
    }

    // ---- Producers

    private AutoCloseable startProducer() throws ClientException {
        var builder = GrpcAccess.SDK
                .newProducerBuilder()
                .setClientConfiguration(configuration())
                .setTopics(role.topic());
        if (role.kind() == ClientKind.TRANSACTION_PRODUCER)
            builder.setTransactionChecker(message ->
                    context.decide(body(message)) ? TransactionResolution.COMMIT : TransactionResolution.ROLLBACK);
        var producer = builder.build();
        return ProducerThreads.start(context, role, message -> send(producer, message), producer);
    }

    /// Sends a message. If the outcome of a transaction cannot be reported, the whole send counts as failed.
    private LedgerEntry.Ack send(Producer producer, PlannedMessage planned) throws ClientException {
        if (role.kind() != ClientKind.TRANSACTION_PRODUCER) return ack(planned, producer.send(message(planned)));
        var transaction = producer.beginTransaction();
        var receipt = producer.send(message(planned), transaction);
        if (planned.awaitsCheck()) return ack(planned, receipt);
        if (context.decide(planned.body())) transaction.commit();
        else transaction.rollback();
        return ack(planned, receipt);
    }

    private Message message(PlannedMessage planned) {
        var builder = GrpcAccess.SDK
                .newMessageBuilder()
                .setTopic(role.topic())
                .setTag(planned.tag().name())
                .setKeys(planned.id().toString())
                .setBody(planned.body());
        if (role.kind() == ClientKind.ORDERED_PRODUCER) builder.setMessageGroup("key-" + planned.id().stream());
        if (role.kind() == ClientKind.DELAY_PRODUCER) builder.setDeliveryTimestamp(planned.deliveryMillis());
        return builder.build();
    }

    private static LedgerEntry.Ack ack(PlannedMessage planned, SendReceipt receipt) {
        var stored = (SendReceiptImpl) receipt;
        return new LedgerEntry.Ack(
                LedgerEntry.nowMicros(), planned.id().toString(), name(stored.getMessageQueue()), stored.getOffset());
    }

    private static String name(MessageQueueImpl queue) {
        return queue.getBroker().getName() + "/" + queue.getQueueId();
    }

    // ---- Consumers

    private Map<String, FilterExpression> subscription() {
        return Map.of(role.topic(), new FilterExpression(role.filter()));
    }

    /// Starts a push consumer. Its group decides whether it is ordered.
    private AutoCloseable startPush() throws ClientException {
        return GrpcAccess.SDK
                .newPushConsumerBuilder()
                .setClientConfiguration(configuration())
                .setConsumerGroup(role.name())
                .setSubscriptionExpressions(subscription())
                .setMessageListener(message -> consume(message) ? ConsumeResult.SUCCESS : ConsumeResult.FAILURE)
                .build();
    }

    private AutoCloseable startSimple() throws ClientException {
        var consumer = GrpcAccess.SDK
                .newSimpleConsumerBuilder()
                .setClientConfiguration(configuration())
                .setConsumerGroup(role.name())
                .setSubscriptionExpressions(subscription())
                .setAwaitDuration(AWAIT)
                .build();
        return PollingThread.start(context, role, () -> receive(consumer), consumer);
    }

    private void receive(SimpleConsumer consumer) throws ClientException {
        for (var message : consumer.receive(BATCH_COUNT, ClientRole.SIMPLE_INVISIBLE_TIME)) {
            try {
                if (consume(message)) consumer.ack(message);
                else consumer.changeInvisibleDuration(message, role.retryDelay());
            } catch (ClientException | RuntimeException e) {
                // The message comes again after its invisible time, and the rest of the batch need not wait for that.
                context.report(role.name(), e);
            }
        }
    }

    private boolean consume(MessageView message) {
        var queue = name(((MessageViewImpl) message).getMessageQueue());
        return context.consume(role, body(message), message.getTag().orElse(""), queue, message.getDeliveryAttempt());
    }

    private static byte[] body(MessageView message) {
        var buffer = message.getBody();
        var body = new byte[buffer.remaining()];
        buffer.get(body);
        return body;
    }
}
