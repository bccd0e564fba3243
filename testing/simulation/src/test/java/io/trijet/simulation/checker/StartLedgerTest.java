// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.simulation.checker.StartLedger.Sent;
import io.trijet.simulation.checker.StartLedger.Start;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StartLedgerTest {
    private static final QueueId QUEUE = new QueueId("broker-a", "orders", 0);
    private static final List<Sent> SENT =
            List.of(new Sent("old", QUEUE, 1, 2), new Sent("between", QUEUE, 11, 12), new Sent("new", QUEUE, 21, 22));
    private static final Start SUBSCRIBED = new Start.AtFirstResponse(10);

    private final StartLedger ledger = new StartLedger("team");

    @Test
    void a_group_is_owed_what_was_sent_after_its_first_response() {
        ledger.responded("orders", 20);
        ledger.responded("orders", 30);
        assertThat(ledger.skipped(SENT, SUBSCRIBED)).isPresent();

        ledger.received("new");
        assertThat(ledger.skipped(SENT, SUBSCRIBED)).isEmpty();
    }

    @Test
    void a_group_without_a_response_is_owed_everything_since_it_subscribed() {
        ledger.received("new");

        assertThat(ledger.skipped(SENT, SUBSCRIBED)).isPresent();
    }

    @Test
    void a_group_may_receive_only_what_was_acknowledged_after_it_subscribed() {
        ledger.received("between");
        assertThat(ledger.unwanted(SENT, SUBSCRIBED)).isEmpty();

        ledger.received("old");
        assertThat(ledger.unwanted(SENT, SUBSCRIBED)).isPresent();
    }

    @Test
    void a_start_at_a_time_does_not_depend_on_the_first_response() {
        ledger.responded("orders", 20);
        ledger.received("new");

        assertThat(ledger.skipped(SENT, new Start.At(5))).isPresent();
        assertThat(ledger.unwanted(SENT, new Start.At(25))).isPresent();
    }
}
