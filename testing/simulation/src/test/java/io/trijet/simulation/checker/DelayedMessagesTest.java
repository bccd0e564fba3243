// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DelayedMessagesTest {
    private final DelayedMessages log = new DelayedMessages("n0", "broker-a", 0);

    /// When the message was to come by the right time, whatever the nodes took that to be.
    private long rightMillis = 5_000;

    private List<String> violations() {
        var found = new ArrayList<String>();
        var sent = new DelayedMessages.Acknowledged("broker-a", "m", 100, rightMillis);
        log.check(List.of(sent), Guarantee.KEPT, found::add);
        return found;
    }

    private void ends(long position, long storeMillis) {
        log.ends(new DelayedMessages.Ending(position, 100, storeMillis, 5_000));
        log.delivered("m", storeMillis);
    }

    private void waits() {
        log.waits(new DelayedMessages.Waiting(100, "m", 5_000));
    }

    @Test
    void a_message_delivered_once_and_on_time_is_no_violation() {
        waits();
        ends(200, 5_000);
        assertThat(violations()).isEmpty();
    }

    @Test
    void a_message_delivered_twice_is_a_violation() {
        waits();
        ends(200, 5_000);
        ends(300, 5_000);
        assertThat(violations()).hasSize(2).anyMatch(what -> what.contains("was delivered again"));
    }

    @Test
    void a_message_delivered_early_is_a_violation() {
        waits();
        ends(200, 3_999);
        assertThat(violations()).singleElement().asString().contains("1001 ms early");
    }

    @Test
    void a_message_that_is_on_time_only_by_a_wrong_clock_is_a_violation() {
        rightMillis = 7_001;
        waits();
        ends(200, 5_000);
        assertThat(violations()).singleElement().asString().contains("2001 ms early", "by the true time");
        rightMillis = 5_000 - 3_600_001;
        assertThat(violations()).singleElement().asString().contains("is dated 3600001 ms late");
    }

    /// The message was sent between 1,000 and 1,010 ms.
    private void wrongClock(String shard, long fromMillis, long errorMillis) {
        log.allow(
                new WrongClockPeriod(shard, fromMillis, fromMillis + 500, errorMillis),
                List.of(new DelayedMessages.Attempt("m", 1_000, 1_010)));
    }

    @Test
    void an_undelivered_message_is_excused_only_if_its_leaders_clock_was_ahead_at_the_send() {
        waits();
        wrongClock("broker-b", 900, 60_000);
        wrongClock("broker-a", 1_011, 60_000);
        wrongClock("broker-a", 900, -60_000);
        assertThat(violations()).hasSize(2);
        wrongClock("broker-a", 900, 60_000);
        assertThat(violations()).isEmpty();
    }

    @Test
    void a_wrong_clock_does_not_excuse_a_lost_message() {
        wrongClock("broker-a", 900, 60_000);
        assertThat(violations()).singleElement().asString().contains("was acknowledged");
    }

    @Test
    void a_clock_that_was_behind_excuses_no_more_than_its_error() {
        waits();
        ends(200, 5_000);
        wrongClock("broker-a", 900, -3_000);
        rightMillis = 10_000;
        assertThat(violations()).isEmpty();
        rightMillis = 10_001;
        assertThat(violations()).singleElement().asString().contains("5001 ms early");
    }

    @Test
    void a_message_that_is_never_delivered_is_a_violation() {
        waits();
        assertThat(violations()).hasSize(2).anyMatch(what -> what.contains("was never delivered"));
    }

    @Test
    void an_acknowledged_message_that_is_not_stored_is_a_violation() {
        assertThat(violations()).singleElement().asString().contains("was acknowledged");
    }
}
