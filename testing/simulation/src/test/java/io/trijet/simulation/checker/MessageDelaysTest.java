// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MessageDelaysTest {
    private static final long SECOND = 1_000_000_000;
    private static final QueueId QUEUE = new QueueId("broker-a", "orders", 0);
    private static final QueueId OTHER = new QueueId("broker-a", "orders", 1);

    private final MessageDelays delays = new MessageDelays("billing", 3 * SECOND);

    private String violationAt(long seconds) {
        return delays.takeViolation(seconds * SECOND).map(Violation::what).orElse("");
    }

    @Test
    void a_message_may_take_the_limit_but_no_longer() {
        delays.sent("timely", QUEUE, 0);
        delays.received("timely", 3 * SECOND);
        assertThat(violationAt(3)).isEmpty();
        delays.sent("late", QUEUE, 3 * SECOND);
        delays.received("late", 6 * SECOND + 1);
        assertThat(violationAt(7)).contains("late of broker-a/orders/0", "arrived after 3000 ms");
        assertThat(violationAt(8)).isEmpty();
    }

    @Test
    void a_missing_message_is_late_although_later_ones_arrive() {
        delays.sent("lost", QUEUE, 0);
        delays.sent("next", QUEUE, SECOND);
        delays.received("next", SECOND);
        assertThat(delays.hasReceivedAllSentBefore(SECOND)).isFalse();
        assertThat(violationAt(4)).contains("lost", "is still missing after 4000 ms");
    }

    @Test
    void a_duplicate_is_not_late() {
        delays.sent("twice", QUEUE, 0);
        delays.received("twice", SECOND);
        delays.received("twice", 60 * SECOND);
        assertThat(violationAt(60)).isEmpty();
    }

    @Test
    void a_message_keeps_the_longest_limit_of_its_wait() {
        delays.sent("before", QUEUE, 0);
        delays.limit(10 * SECOND);
        delays.limit(3 * SECOND);
        delays.sent("after", QUEUE, SECOND);
        delays.received("after", 5 * SECOND);
        delays.received("before", 10 * SECOND);
        assertThat(violationAt(10)).contains("after of", "the limit is 3000 ms");
    }

    @Test
    void an_excuse_covers_only_its_queue_and_ends() {
        delays.sent("waiting", QUEUE, 0);
        delays.excuse(QUEUE, 30 * SECOND);
        delays.sent("later", QUEUE, SECOND);
        delays.sent("elsewhere", OTHER, SECOND);
        delays.received("elsewhere", 5 * SECOND);
        assertThat(violationAt(33)).contains("elsewhere");
        assertThat(violationAt(34)).contains("waiting", "the limit is 33000 ms");
    }

    @Test
    void an_excused_message_does_not_excuse_its_queue() {
        delays.sent("held", QUEUE, 0);
        delays.sent("free", QUEUE, 0);
        delays.excuse("held", 20 * SECOND);
        assertThat(violationAt(10)).contains("free");
    }
}
