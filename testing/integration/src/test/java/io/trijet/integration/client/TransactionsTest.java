// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.trijet.integration.cluster.SharedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The official `TransactionMQProducer`: what it commits is delivered, what it rolls back is not, and what it
/// does not know is asked.
final class TransactionsTest {
    private final Clients clients = new Clients(SharedCluster.namesrv());
    private final String topic = Clients.unique("transactions");

    @AfterEach
    void close() {
        clients.close();
    }

    /// Decides by the message's tag: `checked` ones only when the broker asks.
    private static final class Decider implements TransactionListener {
        final Map<String, Integer> checks = new ConcurrentHashMap<>();

        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return switch (message.getTags()) {
                case "commit" -> LocalTransactionState.COMMIT_MESSAGE;
                case "rollback" -> LocalTransactionState.ROLLBACK_MESSAGE;
                default -> LocalTransactionState.UNKNOW;
            };
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            checks.merge(new String(message.getBody(), UTF_8), 1, Integer::sum);
            return message.getTags().equals("checked-commit")
                    ? LocalTransactionState.COMMIT_MESSAGE
                    : LocalTransactionState.ROLLBACK_MESSAGE;
        }
    }

    @Test
    void messages_are_delivered_as_their_transactions_end() throws Exception {
        Decider decider = new Decider();
        TransactionMQProducer producer = clients.transactionProducer(Clients.unique("pg"), decider);
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            for (String tag : List.of("commit", "rollback", "checked-commit", "checked-rollback")) {
                String id = producer.sendMessageInTransaction(
                                new Message(topic, tag, (tag + " " + i).getBytes(UTF_8)), null)
                        .getTransactionId();
                if (tag.endsWith("commit")) ids.add(id);
            }
        }
        var received = clients.read(topic);

        assertThat(received.await(24))
                .extracting(MessageExt::getTransactionId)
                .containsExactlyInAnyOrderElementsOf(ids);
        // The last to be asked about may be a rollback, of which a consumer sees nothing.
        await().atMost(Duration.ofSeconds(60)).until(() -> decider.checks.size() == 24);
        assertThat(decider.checks).allSatisfy((body, times) -> {
            assertThat(body).startsWith("checked-");
            assertThat(times).isEqualTo(1);
        });
    }
}
