// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.traffic;

import io.trijet.integration.client.GrpcClients;
import java.time.Duration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/// Kinds of messages that clients of version 5 send. A message's body is its number, which decides what becomes of it.
enum MessageKind {
    NORMAL,
    /// Each belongs to one of a few message groups, in turn.
    ORDERED,
    DELAYED,
    /// Some are rolled back, and for some the producer has to be asked.
    TRANSACTIONAL;

    static final int MESSAGE_GROUPS = 4;
    private static final Duration DELAY = Duration.ofSeconds(3);

    void send(Producer producer, String topic, int number) throws ClientException {
        var message = GrpcClients.message(topic, Integer.toString(number));
        switch (this) {
            case NORMAL -> producer.send(message.build());
            case ORDERED ->
                producer.send(
                        message.setMessageGroup("g" + number % MESSAGE_GROUPS).build());
            case DELAYED ->
                producer.send(message.setDeliveryTimestamp(System.currentTimeMillis() + DELAY.toMillis())
                        .build());
            case TRANSACTIONAL -> sendInTransaction(producer, message.build(), number);
        }
    }

    private static void sendInTransaction(Producer producer, Message message, int number) throws ClientException {
        var transaction = producer.beginTransaction();
        producer.send(message, transaction);
        if (isForgotten(number)) return;
        if (resolution(number) == TransactionResolution.COMMIT) transaction.commit();
        else transaction.rollback();
    }

    private static boolean isForgotten(int number) {
        return number % 40 >= 38;
    }

    static TransactionResolution resolution(int number) {
        return number % 4 == 3 ? TransactionResolution.ROLLBACK : TransactionResolution.COMMIT;
    }

    /// Whether consumers get the message.
    boolean isDelivered(int number) {
        return this != TRANSACTIONAL || resolution(number) == TransactionResolution.COMMIT;
    }
}
