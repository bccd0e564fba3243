// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.junit.jupiter.api.Test;

final class SendLedgerTest {
    private static final long SECOND = 1_000_000_000;

    private final SendLedger ledger = new SendLedger(new Offer(1, 10, 4));

    private void send(int number, SendEnd end, long startNanos, long endNanos) {
        ledger.offered(number);
        ledger.ended(number, end, startNanos, endNanos);
    }

    private SendTotals withStored(int... numbers) {
        var stored = new BitSet();
        for (int number : numbers) stored.set(number);
        return ledger.totals(Optional.of(stored));
    }

    @Test
    void only_acknowledgements_within_the_timeout_and_the_step_count_for_the_rate() {
        send(0, SendEnd.ACKNOWLEDGED, 0, 1);
        send(1, SendEnd.ACKNOWLEDGED, 0, 3 * SECOND);
        send(2, SendEnd.ACKNOWLEDGED, 0, 3 * SECOND + 1);
        send(3, SendEnd.ACKNOWLEDGED, 3 * SECOND, 4 * SECOND);
        var totals = withStored();
        assertThat(totals.acknowledgedBySecond()).containsExactly(1L, 0L, 0L, 1L);
        assertThat(totals.acknowledgedPerSecond()).isEqualTo(0.5);
        assertThat(totals.timedOut()).isEqualTo(1);
        assertThat(totals.acknowledgedLate()).isEqualTo(1);
        assertThat(totals.dropped()).isEqualTo(36);
    }

    @Test
    void a_send_without_a_timely_outcome_has_timed_out_and_may_be_stored() {
        ledger.offered(0);
        send(1, SendEnd.TIMED_OUT, 0, SECOND);
        send(2, SendEnd.BUSY, 0, 4 * SECOND);
        send(3, SendEnd.BUSY, 0, 1);
        send(4, SendEnd.ONE_WAY, 0, 1);
        var totals = withStored(0, 4);
        assertThat(List.of(totals.timedOut(), totals.busy(), totals.busyLate())).containsExactly(3L, 1L, 1L);
        assertThat(totals.storage()).contains(new SendTotals.Storage(2, 1, 0));
        assertThat(totals.slowestMillis()).contains(4_000.0);
        assertThat(ledger.isDrained()).isFalse();
    }

    @Test
    void other_stored_messages_do_not_hide_the_loss_of_one_that_was_acknowledged_late() {
        send(0, SendEnd.ACKNOWLEDGED, 0, 5 * SECOND);
        ledger.offered(1);
        assertThat(withStored(1).storage()).contains(new SendTotals.Storage(1, 1, 1));
    }

    @Test
    void an_acknowledgement_during_the_read_back_is_no_loss() {
        ledger.offered(0);
        ledger.close();
        ledger.ended(0, SendEnd.ACKNOWLEDGED, 0, 20 * SECOND);
        assertThat(withStored().storage()).contains(new SendTotals.Storage(0, 0, 0));
    }

    @Test
    void the_number_of_causes_is_bounded() {
        for (int i = 0; i < SendLedger.MAX_CAUSES + 2; i++) send(i, SendEnd.failed("cause " + i), 0, 1);
        assertThat(withStored().failures()).hasSize(SendLedger.MAX_CAUSES + 1).containsEntry("other causes", 2L);
    }

    @Test
    void exceptions_are_classified_by_their_cause() {
        assertThat(SendEnd.of(new MQClientException("sent 3 times", new MQBrokerException(2, ""))))
                .isEqualTo(SendEnd.BUSY);
        assertThat(SendEnd.of(new IOException("port 123"))).isEqualTo(SendEnd.failed("IOException: port #"));
    }

    @Test
    void the_last_send_of_the_largest_offer_is_due_just_before_its_end() {
        var offer = new Offer(1, Offer.MAX_SENDS / 512, 512);
        assertThat(offer.nanos() - offer.dueNanos(Offer.MAX_SENDS - 1)).isBetween(1L, 1_000L);
        assertThatThrownBy(() -> new Offer(1, Offer.MAX_SENDS + 1, 1)).hasMessageContaining("can record");
    }

    @Test
    void a_body_of_another_offer_has_no_number() {
        var body = NumberedBody.mark(NumberedBody.blank(20), 3, 77);
        assertThat(NumberedBody.number(body, 3)).hasValue(77);
        assertThat(NumberedBody.number(body, 4)).isEmpty();
    }
}
