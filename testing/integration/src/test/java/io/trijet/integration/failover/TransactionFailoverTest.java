// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.TestCluster;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The leader dies after it has stored a half message and before it hears the producer's decision, which is
/// sent one-way and lost: the next leader asks, and the transaction ends as the producer decided.
@Tag("long")
final class TransactionFailoverTest {
    private static final String SHARD = "broker-a";

    private static TestCluster cluster;

    private final String topic = Clients.unique("transactions");

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.raft()
                .brokerNames(1)
                .with(Map.of("transaction-check-interval", "2s"))
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /// Commits what says so, after the leader was killed.
    private static final class KillingListener implements TransactionListener {
        final Queue<String> checked = new ConcurrentLinkedQueue<>();

        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            try {
                cluster.kill(cluster.leader(SHARD).node().name());
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return outcome(message);
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            checked.add(new String(message.getBody(), UTF_8));
            return outcome(message);
        }

        private static LocalTransactionState outcome(Message message) {
            return message.getTags().equals("commit")
                    ? LocalTransactionState.COMMIT_MESSAGE
                    : LocalTransactionState.ROLLBACK_MESSAGE;
        }
    }

    @Test
    void a_decision_that_is_lost_with_the_leader_is_asked_for_by_the_next_one() throws Exception {
        cluster.createTopic(topic, 1);
        try (Clients clients = new Clients(cluster.namesrv())) {
            KillingListener listener = new KillingListener();
            TransactionMQProducer producer = clients.transactionProducer(Clients.unique("pg"), listener);
            for (int i = 0; i < 4; i++) {
                String tag = i % 2 == 0 ? "commit" : "rollback";
                producer.sendMessageInTransaction(new Message(topic, tag, (tag + " " + i).getBytes(UTF_8)), null);
                cluster.bringBack();
            }
            var received = clients.read(topic);

            received.await(2);

            assertThat(received.bodies()).containsExactlyInAnyOrder("commit 0", "commit 2");
            // Later the producer knows other nodes as well, which hand its decisions over to the next leader.
            assertThat(listener.checked).contains("commit 0");
        }
    }
}
