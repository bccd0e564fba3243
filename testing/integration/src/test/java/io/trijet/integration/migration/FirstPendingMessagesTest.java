// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.client.Clients;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import java.util.Map;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The first delayed message of a level and the first transaction are missing from an old broker's statistics.
@Tag("long")
final class FirstPendingMessagesTest {
    private static final String TOPIC = "orders";
    private static final int ONE_HOUR_LEVEL = 17;

    @ParameterizedTest
    @EnumSource(OldVersion.class)
    void the_takeover_counts_them(OldVersion version) throws Exception {
        var neverChecks = Map.of("transactionTimeOut", "3600000");
        try (var old = OldCluster.start(new OldCluster.Options(version, 1, neverChecks));
                var clients = new Clients(old.nameServer())) {
            var tools = new TakeoverTools(old.nameServer(), SharedCluster.namesrv());
            old.createTopic(TOPIC, 1);
            assertThat(tools.type("plan")).doesNotContain("delay level", "undecided");

            var delayed = new Message(TOPIC, "later".getBytes(UTF_8));
            delayed.setDelayTimeLevel(ONE_HOUR_LEVEL);
            clients.producer().send(delayed);
            clients.transactionProducer("payments", new Undecided())
                    .sendMessageInTransaction(new Message(TOPIC, "open".getBytes(UTF_8)), null);

            TestCluster.await("the broker to index both")
                    .untilAsserted(() -> assertThat(tools.type("plan"))
                            .contains("1 pending, the last for up to the time of delay level 17", "1 are undecided"));
        }
    }

    private static final class Undecided implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object argument) {
            return LocalTransactionState.UNKNOW;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return LocalTransactionState.UNKNOW;
        }
    }
}
