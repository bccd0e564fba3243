// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.environment.Address;
import io.trijet.tools.wire.AckStatus;
import io.trijet.tools.wire.ClusterAdmin;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class DeliveriesTest {
    private static ClusterAdmin admin(FakeBroker broker) {
        return new ClusterAdmin(List.of(new Address("127.0.0.1", broker.port())));
    }

    @Test
    void each_acknowledged_message_is_matched_with_one_delivery() throws Exception {
        try (var broker = new FakeBroker(send -> send % 10 == 0 ? 2 : 0);
                var deliveries = DeliveryTimes.begin(admin(broker), "T", FakeBroker.QUEUES);
                var load = new LeanLoad(admin(broker))) {
            var tally = new Tally(Optional.of(deliveries));
            load.run(new LoadPlan("T", 1_000, 10, 1, 8, 0), tally);
            assertThat(tally.count(AckStatus.ACKNOWLEDGED)).isEqualTo(900);
            assertThat(deliveries.takeMicros().getTotalCount()).isEqualTo(900);
            assertThat(deliveries.undeliveredCount()).isZero();

            load.run(new LoadPlan("T", 103, 10, 10, 8, 0), tally);
            assertThat(deliveries.takeMicros().getTotalCount())
                    .as("since the last call")
                    .isEqualTo(tally.count(AckStatus.ACKNOWLEDGED) - 900);
        }
    }

    @Test
    void redeliveries_neither_hide_a_missing_message_nor_invent_one() throws Exception {
        try (var deliveries = new DeliveryTimes()) {
            deliveries.delivered("broker-a", 0, 7);
            deliveries.delivered("broker-a", 0, 7);
            deliveries.acknowledged("broker-a", 0, 7, 3);
            deliveries.delivered("broker-a", 0, 8);
            deliveries.delivered("broker-a", 0, 8);
            deliveries.delivered("broker-b", 0, 9);

            deliveries.awaitAll(Duration.ZERO);
            deliveries.awaitAll(Duration.ofDays(1));

            assertThat(deliveries.lostCount()).isEqualTo(1);
        }
    }

    @Test
    void acknowledged_messages_without_a_delivery_count_as_undelivered() throws Exception {
        try (var broker = new FakeBroker(send -> 0);
                var deliveries = DeliveryTimes.begin(admin(broker), "T", 1)) {
            deliveries.acknowledged("broker-a", 0, 7, 3);
            assertThat(deliveries.undeliveredCount()).isEqualTo(3);
        }
    }
}
