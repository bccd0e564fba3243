// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.chaos.judge.Findings.Guarantee;
import io.trijet.harness.chaos.judge.Replica.Entry;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.evidence.DeferredMessage;
import io.trijet.harness.evidence.DeferredMessage.Fate;
import io.trijet.harness.evidence.DeliveredMessage;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.tools.wire.AckStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A committed order, one that was rolled back, and a reminder that came in time; and a defect planted for each check.
final class OrderCheckerTest {
    private static final QueueName QUEUE = new QueueName("orders", "broker-a", 0);
    private static final SentMessageId COMMITTED = new SentMessageId("00112233aabb", 200, 0);
    private static final SentMessageId ROLLED_BACK = new SentMessageId("00112233aabb", 200, 3);
    private static final SentMessageId REMINDER = new SentMessageId("00112233aabb", 201, 0);
    private static final SentMessageId OFFER = new SentMessageId("00112233aabb", 201, 3);
    /// Of the reminder, which is sent at 0 and acknowledged at once.
    private static final int DELAY_MILLIS = 5_000;

    private final List<DeferredMessage> messages = new ArrayList<>(List.of(
            message(COMMITTED, Fate.DELIVERED, 0),
            message(ROLLED_BACK, Fate.WITHHELD, 0),
            message(REMINDER, Fate.DELIVERED, DELAY_MILLIS),
            message(OFFER, Fate.DELIVERED, 0)));
    private final List<Entry> stored = new ArrayList<>();
    private final List<DeliveredMessage> given = new ArrayList<>();
    private final List<SentMessageId> unasked = new ArrayList<>();
    private final List<SentMessage> others = new ArrayList<>();

    private static DeferredMessage message(SentMessageId id, Fate fate, int delayMillis) {
        return new DeferredMessage(
                new SentMessage(id, AckStatus.ACKNOWLEDGED, Optional.empty(), "", 1, 0, 0, ""),
                fate,
                Duration.ofMillis(delayMillis));
    }

    private void store(SentMessageId... ids) {
        for (var id : ids) stored.add(new Entry(stored.size(), Optional.of(id)));
    }

    private void give(int offset, SentMessageId id, int atMillis) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(atMillis);
        given.add(new DeliveredMessage("sql", new MessagePlace(QUEUE, offset), Optional.of(id), nanos, nanos));
    }

    /// The group of the queue acknowledges something every 100 ms.
    private void serve(int fromMillis, int toMillis) {
        for (int at = fromMillis; at <= toMillis; at += 100) {
            long nanos = TimeUnit.MILLISECONDS.toNanos(at);
            var place = Optional.of(new MessagePlace(new QueueName("others", "broker-a", 0), at));
            others.add(new SentMessage(COMMITTED, AckStatus.ACKNOWLEDGED, place, "", 1, nanos, nanos, ""));
        }
    }

    private Findings judged() {
        var findings = new Findings();
        var replica = new Replica("n0", Map.of(QUEUE, stored));
        OrderChecker.check(new OrderHistory(messages, List.of(replica), given, unasked), others, findings);
        return findings;
    }

    private void bePunctual() {
        store(COMMITTED, OFFER, REMINDER);
        give(0, COMMITTED, 10);
        give(2, REMINDER, DELAY_MILLIS + 5);
    }

    @Test
    void transactions_that_end_as_decided_cause_no_violation() {
        bePunctual();

        assertThat(judged().counts()).isEmpty();
    }

    @Test
    void a_committed_order_that_is_nowhere_is_lost() {
        store(OFFER, REMINDER);
        give(1, REMINDER, DELAY_MILLIS);

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.LOST, ViolationKind.GAPS);
    }

    @Test
    void an_order_that_was_rolled_back_must_not_be_there() {
        bePunctual();
        store(ROLLED_BACK);

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.WITHHELD_BUT_STORED);
    }

    @Test
    void a_reminder_that_is_stored_twice_was_sent_once() {
        bePunctual();
        store(REMINDER);

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.UNEXPLAINED_COPIES);
    }

    @Test
    void a_delivery_that_the_consumers_filter_excludes_is_a_violation() {
        bePunctual();
        give(1, OFFER, 10);

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.WRONG_TAG);
    }

    @Test
    void a_reminder_may_be_a_second_early_and_no_more() {
        store(COMMITTED, OFFER, REMINDER);
        give(0, COMMITTED, 10);
        give(2, REMINDER, DELAY_MILLIS - 1_000);
        assertThat(judged().counts()).isEmpty();

        given.removeLast();
        give(2, REMINDER, DELAY_MILLIS - 1_001);
        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.EARLY);
    }

    @Test
    void a_reminder_is_late_only_if_its_shard_served_others_meanwhile() {
        store(COMMITTED, OFFER, REMINDER);
        give(0, COMMITTED, 10);
        give(2, REMINDER, 20_000);
        serve(0, DELAY_MILLIS);
        serve(19_000, 20_000);
        assertThat(judged().counts()).isEmpty();

        serve(16_000, 18_900);
        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.LATE);
    }

    @ParameterizedTest
    @CsvSource({"UNKNOWN, 1", "ACKNOWLEDGED, 2"})
    void a_reminder_whose_request_timed_out_may_have_arrived_late(AckStatus outcome, int attempts) {
        var sent = new SentMessage(REMINDER, outcome, Optional.empty(), "", attempts, 0, 0, "");
        messages.set(2, new DeferredMessage(sent, Fate.OPEN, Duration.ofMillis(DELAY_MILLIS)));
        store(COMMITTED, OFFER, REMINDER);
        give(0, COMMITTED, 10);
        give(2, REMINDER, 20_000);
        serve(0, 20_000);

        assertThat(judged().counts()).isEmpty();
    }

    @Test
    void an_undecided_transaction_that_was_never_checked_is_a_violation() {
        bePunctual();
        unasked.add(COMMITTED);

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.NEVER_ASKED);
        assertThat(Guarantee.of(ClusterMode.ASYNC, true, false).isKept(judged()))
                .as("it may have been lost with its master")
                .isTrue();
        assertThat(Guarantee.of(ClusterMode.SYNC, true, true).isKept(judged())).isFalse();
    }
}
