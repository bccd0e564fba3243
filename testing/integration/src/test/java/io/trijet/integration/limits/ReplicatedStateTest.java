// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.message.MessageId;
import io.trijet.protocol.message.MessageProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Failing consumers and producers fill the replicated state of real nodes.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ReplicatedStateTest {
    private static final String ORDERS = "orders";
    private static final String PAYMENTS = "payments";
    private static final int MAX_TRANSACTIONS = 100_000;

    private final DefaultCluster cluster =
            DefaultCluster.start(TestCluster.raft().startedBy(Programs.node(DefaultCluster.OPTIMIZING)));

    ReplicatedStateTest() throws Exception {}

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("limit:max-invisible-per-group")
    void groups_that_fail_every_message_are_busy_before_a_heap_is_full() throws Exception {
        try (var client = cluster.connect()) {
            var billing = new PoppingGroup(client, ORDERS, "billing");
            var shipping = new PoppingGroup(client, ORDERS, "shipping");
            billing.sendBacklog(500_000);

            var held = billing.popUntilBusy();
            billing.fail(held);
            shipping.fail(shipping.popUntilBusy());

            assertThat(held.size()).isBetween(490_000, 500_000);
            assertThat(billing.pop().remark()).contains("group billing", "memory budget for state");
            var healthy = new PoppingGroup(client, ORDERS, "healthy");
            healthy.acknowledge(PoppingGroup.held(healthy.pop()));
            cluster.requireUnharmed();

            billing.delete();
            shipping.delete();
            awaitEmpty();
            assertThat(PoppingGroup.held(billing.pop()).getFirst().offset()).isZero();
        }
    }

    @Test
    @Tag("limit:max-pending-transactions")
    void half_messages_are_busy_at_the_limit_until_transactions_end() throws Exception {
        try (var client = cluster.connect()) {
            cluster.nodes().createTopic(PAYMENTS, 1);
            var fields = Fields.builder()
                    .add("a", "raw")
                    .add("b", PAYMENTS)
                    .add("c", "TBW102")
                    .add("d", 4)
                    .add("e", 0)
                    .add("f", 0)
                    .add("g", 1)
                    .add("h", 0)
                    .add(
                            "i",
                            MessageProperties.of(Map.of("TRAN_MSG", "true", "PGROUP", "raw"))
                                    .encodedText());
            var half = RawClient.send(PAYMENTS, 0, new byte[1]).withFields(fields.build());
            var sent = new ArrayList<List<Frame>>();
            for (int count = 0; count < MAX_TRANSACTIONS; count += 1000) sent.add(client.pipeline(1000, _ -> half));
            sent.forEach(PoppingGroup::requireDone);
            TestCluster.await("all to be counted")
                    .until(() -> cluster.usedBytes(cluster.leader(), "state") >= 184L * MAX_TRANSACTIONS);

            var rejected = client.call(half);
            assertThat(rejected.code()).isEqualTo(ResponseCode.SYSTEM_BUSY);
            assertThat(rejected.remark()).contains("max-pending-transactions is 100000");

            for (var some : sent) PoppingGroup.requireDone(client.pipeline(some.size(), i -> commit(some.get(i))));
            awaitEmpty();
            var end = client.call(
                    RawClient.request(RequestCode.GET_MAX_OFFSET, new byte[0], "topic", PAYMENTS, "queueId", "0"));
            assertThat(end.fields().get("offset")).isEqualTo("100000");
            assertThat(client.call(half).code()).isZero();
            cluster.requireUnharmed();
        }
    }

    private static Frame commit(Frame sent) {
        var id = MessageId.parse(Objects.requireNonNull(sent.fields().get("msgId")));
        var fields = Fields.builder()
                .add("producerGroup", "raw")
                .add(
                        "tranStateTableOffset",
                        Objects.requireNonNull(sent.fields().get("queueOffset")))
                .add("commitLogOffset", id.physicalOffset())
                .add("commitOrRollback", 8)
                .add("msgId", "k");
        return RawClient.request(RequestCode.END_TRANSACTION, new byte[0]).withFields(fields.build());
    }

    private void awaitEmpty() {
        for (var node : cluster.nodes().plan().nodes())
            TestCluster.await(node.name() + " to free its state")
                    .until(() -> cluster.usedBytes(node, "state") < 10_000);
    }
}
