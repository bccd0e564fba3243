// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker;

import static io.trijet.broker.AgingCluster.A;
import static io.trijet.broker.AgingCluster.B;
import static io.trijet.broker.AgingCluster.NEW;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RemovalRequest;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.json.Json;
import io.trijet.replication.FeatureLevel;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The stopped group `pulls`, which has started in the topic `T` on two broker names.
final class OwedOnAllBrokerNamesTest {
    private final AgingCluster aging = new AgingCluster(FeatureLevel.NEWEST, settings -> settings);

    OwedOnAllBrokerNamesTest() {
        var consumer = new TestClient(aging.cluster, aging.cluster.node(0));
        aging.subscribe(consumer, "pulls");
        aging.query(A, 0);
        consumer.hangUp();
        aging.commit(A, 0, 0);
        aging.commit(B, 0, 0);
        aging.cluster.pass(Duration.ofSeconds(6));
    }

    private Accounts accounts(String broker) {
        var answer =
                aging.ask(broker, RequestCode.GET_ACCOUNTS, Fields.builder().add("consumerGroup", "pulls"));
        return Accounts.fromJson(Json.read(answer.body()));
    }

    private long owed(String broker) {
        return accounts(broker).accounts().stream().mapToLong(Account::owed).sum();
    }

    private long dropped(String broker, DropReason reason) {
        return accounts(broker).drops().stream()
                .filter(drop -> drop.reason() == reason)
                .mapToLong(Drop::count)
                .sum();
    }

    private Frame remove(String broker, boolean isPreview) {
        var request = new RemovalRequest("pulls", "T", isPreview);
        return aging.ask(broker, request.code(), Fields.builder().addAll(request.fields()));
    }

    @Test
    void expired_messages_are_counted_for_an_absent_group_on_a_newly_added_broker_name() {
        aging.addBrokerName();
        aging.setQueues(NEW, 2);
        aging.overflow(NEW, 0);

        long expired = aging.oldest(NEW, 0);
        assertThat(dropped(NEW, DropReason.RETENTION)).isEqualTo(expired);
        assertThat(owed(NEW)).isEqualTo(40 - expired);
    }

    @Test
    void removing_a_topic_from_a_group_drops_the_previewed_messages_once() {
        for (var broker : List.of(A, B)) {
            aging.overflow(broker, 0);
            long owed = owed(broker);
            assertThat(owed).isPositive();
            assertThat(TestClient.field(remove(broker, true), RemovalRequest.DROPPED))
                    .isEqualTo("" + owed);
            assertThat(TestClient.field(remove(broker, false), RemovalRequest.DROPPED))
                    .isEqualTo("" + owed);
            assertThat(TestClient.field(remove(broker, false), RemovalRequest.FOUND))
                    .isEqualTo("false");
            assertThat(dropped(broker, DropReason.DELETION)).isEqualTo(owed);
        }
        aging.setQueues(A, 3);
        aging.cluster.pass(Duration.ofSeconds(10));

        for (var broker : List.of(A, B)) assertThat(accounts(broker).accounts()).isEmpty();
    }

    @Test
    void removing_a_topic_from_a_group_on_a_later_broker_name_waits_for_the_first_broker_name() {
        assertThat(remove(B, false).code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
        assertThat(TestClient.field(remove(B, true), RemovalRequest.FOUND)).isEqualTo("true");
    }

    @Test
    void removing_a_topic_from_a_group_is_rejected_below_its_feature_level() {
        var older = new AgingCluster(FeatureLevel.OWED_TOPICS - 1, settings -> settings);
        older.commit(A, 0, 7);
        var request = new RemovalRequest("pulls", "T", false);

        var response = older.ask(A, request.code(), Fields.builder().addAll(request.fields()));

        assertThat(response.code()).isEqualTo(ResponseCode.INVALID_PARAMETER);
        assertThat(response.remark()).contains("removals of a topic from a group");
        assertThat(AgingCluster.offset(older.query(A, 0))).isEqualTo(7);
    }
}
