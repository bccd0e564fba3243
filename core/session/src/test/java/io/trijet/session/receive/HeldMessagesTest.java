// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class HeldMessagesTest {
    private static final UnackedMessage MESSAGE =
            new UnackedMessage("g", "T", new Handle(1, 60_000, "broker-a", 0, 5, 100));

    @Test
    void a_message_is_renewed_for_a_limited_time() {
        var held = new HeldMessages();
        held.add(MESSAGE, "", 0);
        assertThat(held.toRenew(HeldMessages.FIRST_RENEWAL_NANOS - 1)).isEmpty();
        assertThat(held.toRenew(HeldMessages.FIRST_RENEWAL_NANOS)).containsExactly(MESSAGE);
        assertThat(held.toRenew(HeldMessages.FIRST_RENEWAL_NANOS + 1)).isEmpty();
        assertThat(held.toRenew(HeldMessages.MAX_HOLD_NANOS - 1)).containsExactly(MESSAGE);
        assertThat(held.toRenew(HeldMessages.MAX_HOLD_NANOS)).isEmpty();
        assertThat(held.takeAll()).isEmpty();
    }

    @Test
    void a_message_that_could_not_be_renewed_is_renewed_the_next_time_unless_it_is_done() {
        var held = new HeldMessages();
        held.add(MESSAGE, "", 0);
        long now = HeldMessages.FIRST_RENEWAL_NANOS;
        assertThat(held.toRenew(now)).containsExactly(MESSAGE);
        held.tryAgain(MESSAGE, now);
        assertThat(held.toRenew(now + 1)).containsExactly(MESSAGE);
        held.remove(MESSAGE);
        held.tryAgain(MESSAGE, now);
        assertThat(held.toRenew(now + 2)).isEmpty();
    }

    @Test
    void neither_an_earlier_receive_nor_one_from_elsewhere_confirms_a_message() {
        var held = new HeldMessages();
        held.onReceive("T", "broker-a", "");
        held.add(MESSAGE, "", 2);
        held.onReceive("T", "broker-b", "");
        held.onReceive("U", "broker-a", "");
        assertThat(held.takeUnconfirmed()).containsExactly(MESSAGE);
        assertThat(held.takeAll()).isEmpty();
    }

    @Test
    void a_finished_message_confirms_the_others_of_its_response() {
        var other = new UnackedMessage("g", "T", new Handle(1, 60_000, "broker-a", 0, 6, 200));
        var held = new HeldMessages();
        held.add(MESSAGE, "", 1);
        held.add(other, "", 1);
        held.remove(MESSAGE);
        assertThat(held.takeUnconfirmed()).isEmpty();
        assertThat(held.takeAll()).containsExactly(other);
    }

    @Test
    void a_receive_confirms_the_messages_that_were_sent_before_it() {
        var later = new UnackedMessage("g", "T", new Handle(2, 60_000, "broker-a", 0, 6, 200));
        var held = new HeldMessages();
        held.add(MESSAGE, "", 1);
        held.onReceive("T", "broker-a", "");
        held.add(later, "", 1);
        assertThat(held.takeUnconfirmed()).containsExactly(later);
        assertThat(held.takeAll()).containsExactly(MESSAGE);
    }
}
