// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.peer.RocketMqPlan.Broker;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RocketMqStatusTest {
    private static final Optional<Broker> MASTER = Optional.of(new Broker(1));

    @Test
    void controller_mode_needs_all_three_brokers_in_the_sync_state_set() {
        var mode = RocketMqMode.CONTROLLER;
        assertThat(new RocketMqStatus(MASTER, 3, 2).defect(mode)).isEmpty();
        assertThat(new RocketMqStatus(MASTER, 3, 1).defect(mode)).contains("2 of 3 brokers are known to be in sync");
        assertThat(new RocketMqStatus(MASTER, 2, 2).defect(mode)).contains("2 of 3 brokers are registered");
        assertThat(new RocketMqStatus(Optional.empty(), 3, 0).defect(mode)).contains("there is no master");
    }

    @Test
    void dledger_and_a_single_broker_report_no_slaves() {
        assertThat(new RocketMqStatus(MASTER, 3, 0).defect(RocketMqMode.DLEDGER))
                .isEmpty();
        assertThat(new RocketMqStatus(MASTER, 1, 0).defect(RocketMqMode.SINGLE)).isEmpty();
    }
}
