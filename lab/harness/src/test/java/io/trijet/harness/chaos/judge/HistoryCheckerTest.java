// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos.judge;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.chaos.judge.Findings.Guarantee;
import io.trijet.harness.chaos.judge.HistoryChecker.History;
import io.trijet.harness.chaos.judge.Replica.Entry;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.evidence.DeliveredMessage;
import io.trijet.harness.evidence.MessagePlace;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.SentMessage;
import io.trijet.harness.evidence.SentMessageId;
import io.trijet.tools.wire.AckStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// A sound history of four sends into one queue, and a defect planted for each check.
final class HistoryCheckerTest {
    private static final String RUN = "00112233aabb";
    private static final QueueName QUEUE = new QueueName("chaos", "broker-a", 0);
    private static final String ALL = "all";
    private static final String TAGGED = "tagged";

    private final List<SentMessage> sent = new ArrayList<>();
    private final List<Entry> first = new ArrayList<>();
    private final List<Entry> second = new ArrayList<>();
    private final List<DeliveredMessage> given = new ArrayList<>();
    private final List<OffsetObservation> seen = new ArrayList<>();
    private final List<String> contested = new ArrayList<>();
    private final List<String> gone = new ArrayList<>();
    private boolean isIdentical = true;

    HistoryCheckerTest() {
        for (int i = 0; i < 4; i++) {
            sent.add(ok(i, i));
            first.add(entry(i, i));
            second.add(entry(i, i));
            given.add(given(ALL, i, i));
            if (i % 2 == 0) given.add(given(TAGGED, i, i));
        }
        seen.add(seen(0, 2));
        seen.add(seen(2, 4));
    }

    private static SentMessageId id(int number) {
        return new SentMessageId(RUN, 0, number);
    }

    private static MessagePlace place(long offset) {
        return new MessagePlace(QUEUE, offset);
    }

    /// Message i is sent at 10 i and answered at 10 i + 5.
    private static SentMessage ok(int number, long offset) {
        return new SentMessage(
                id(number),
                AckStatus.ACKNOWLEDGED,
                Optional.of(place(offset)),
                "",
                1,
                10L * number,
                10L * number + 5,
                "");
    }

    private static SentMessage without(int number, AckStatus outcome) {
        return new SentMessage(id(number), outcome, Optional.empty(), "", 1, 10L * number, 10L * number + 5, "why");
    }

    private static Entry entry(long offset, int number) {
        return new Entry(offset, Optional.of(id(number)));
    }

    private static DeliveredMessage given(String group, long offset, int number) {
        return new DeliveredMessage(group, place(offset), Optional.of(id(number)), 0, 0);
    }

    private static OffsetObservation seen(long committed, long end) {
        return new OffsetObservation(ALL, QUEUE, committed, end);
    }

    private Findings judged() {
        return HistoryChecker.of(history());
    }

    private History history() {
        return new History(
                sent,
                List.of(new Replica("n0", Map.of(QUEUE, first)), new Replica("n1", Map.of(QUEUE, second))),
                given,
                seen,
                contested,
                gone,
                false,
                isIdentical,
                List.of(ALL, TAGGED),
                TAGGED,
                OrderHistory.NONE,
                PopHistory.NONE);
    }

    private void store(long offset, int number) {
        first.add(entry(offset, number));
        second.add(entry(offset, number));
    }

    @Test
    void a_correct_history_has_no_violations() {
        assertThat(judged().counts()).isEmpty();
    }

    @Test
    void a_missing_offset_is_a_hole() {
        store(5, 4);
        sent.add(without(4, AckStatus.UNKNOWN));

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.HOLES).containsEntry(ViolationKind.HOLES, 2L);
    }

    @Test
    void replicas_with_different_messages_at_a_place_differ() {
        sent.add(without(4, AckStatus.UNKNOWN));
        sent.add(without(5, AckStatus.UNKNOWN));
        first.add(entry(4, 4));
        second.add(entry(4, 5));

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.DIFFERENT);
    }

    @Test
    void a_shorter_replica_differs() {
        sent.add(without(4, AckStatus.UNKNOWN));
        first.add(entry(4, 4));

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.DIFFERENT);
    }

    @Test
    void logs_with_other_checksums_differ() {
        isIdentical = false;

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.DIFFERENT);
    }

    @Test
    void an_acknowledged_message_that_one_replica_lacks_is_lost() {
        second.removeLast();

        assertThat(judged().count(ViolationKind.LOST)).isEqualTo(1);
    }

    @Test
    void a_message_that_all_replicas_lack_counts_as_one_loss() {
        first.removeLast();
        second.removeLast();

        assertThat(judged().count(ViolationKind.LOST)).isEqualTo(1);
        assertThat(judged().examples().get(ViolationKind.LOST))
                .singleElement()
                .asString()
                .endsWith(", missing on n0, n1");
    }

    @Test
    void a_message_at_another_place_than_reported_is_misplaced() {
        sent.set(3, ok(3, 7));

        assertThat(judged().counts()).containsKey(ViolationKind.MISPLACED).doesNotContainKey(ViolationKind.LOST);
    }

    @Test
    void a_duplicate_of_a_message_that_was_sent_once_is_a_violation() {
        store(4, 3);
        given.add(given(ALL, 4, 3));

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.UNEXPLAINED_COPIES);
    }

    @Test
    void a_duplicate_of_a_message_that_was_sent_twice_is_allowed() {
        sent.set(3, new SentMessage(id(3), AckStatus.ACKNOWLEDGED, Optional.of(place(3)), "", 2, 30, 35, ""));
        store(4, 3);

        assertThat(judged().counts()).isEmpty();
        assertThat(HistoryChecker.duplicateCount(history())).isEqualTo(1);
    }

    @Test
    void a_message_that_was_never_sent_or_is_corrupt_is_a_phantom() {
        store(4, 9);
        first.add(new Entry(5, Optional.empty()));
        second.add(new Entry(5, Optional.empty()));

        assertThat(judged().counts())
                .containsOnlyKeys(ViolationKind.PHANTOMS)
                .containsEntry(ViolationKind.PHANTOMS, 4L);
    }

    @Test
    void a_rejected_message_that_is_stored_is_found() {
        sent.add(without(4, AckStatus.FAILED));
        store(4, 4);

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.FAILED_BUT_STORED);
    }

    @Test
    void an_unknown_message_may_be_stored_or_not() {
        sent.add(without(4, AckStatus.UNKNOWN));
        sent.add(without(5, AckStatus.UNKNOWN));
        store(4, 4);

        assertThat(judged().counts()).isEmpty();
    }

    @Test
    void a_message_stored_before_one_that_was_acknowledged_before_its_send_is_reordered() {
        sent.clear();
        sent.add(at(0, 0, 100));
        sent.add(at(1, 1, 50));
        sent.add(at(2, 2, 60));
        sent.add(at(3, 3, 20));

        assertThat(judged().count(ViolationKind.REORDERED)).isEqualTo(3);
    }

    /// SentMessage then, and answered 5 later, by senders that know nothing of each other.
    private static SentMessage at(int number, long offset, long beganNanos) {
        return new SentMessage(
                id(number), AckStatus.ACKNOWLEDGED, Optional.of(place(offset)), "", 1, beganNanos, beganNanos + 5, "");
    }

    @Test
    void concurrent_sends_may_be_stored_in_any_order() {
        sent.clear();
        for (int i = 0; i < 4; i++)
            sent.add(new SentMessage(
                    id(i), AckStatus.ACKNOWLEDGED, Optional.of(place(i)), "", 1, 40 - 10L * i, 100 - 10L * i, ""));

        assertThat(judged().counts()).isEmpty();
    }

    @Test
    void messages_of_one_sender_out_of_order_are_a_violation() {
        sent.set(2, new SentMessage(id(2), AckStatus.ACKNOWLEDGED, Optional.of(place(3)), "", 1, 20, 99, ""));
        sent.set(3, new SentMessage(id(3), AckStatus.ACKNOWLEDGED, Optional.of(place(2)), "", 1, 30, 99, ""));
        for (var replica : List.of(first, second)) {
            replica.set(2, entry(2, 3));
            replica.set(3, entry(3, 2));
        }
        given.clear();
        for (var entry : first) {
            given.add(new DeliveredMessage(ALL, place(entry.offset()), entry.id(), 0, 0));
            if (SentMessage.hasTagA(entry.id().orElseThrow()))
                given.add(new DeliveredMessage(TAGGED, place(entry.offset()), entry.id(), 0, 0));
        }

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.UNORDERED_STREAM);
    }

    @Test
    void a_delivered_message_that_differs_from_the_stored_one_is_an_unstable_read() {
        given.add(given(ALL, 1, 2));
        given.add(given(ALL, 9, 1));

        assertThat(judged().counts())
                .containsOnlyKeys(ViolationKind.UNSTABLE_READS)
                .containsEntry(ViolationKind.UNSTABLE_READS, 2L);
    }

    @Test
    void a_consumer_of_one_tag_gets_no_other() {
        given.add(given(TAGGED, 1, 1));

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.WRONG_TAG);
    }

    @Test
    void the_end_of_a_queue_never_goes_back() {
        seen.add(seen(2, 3));

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.ENDS_WENT_BACK);
    }

    @Test
    void a_consumers_offset_never_goes_back() {
        seen.add(seen(1, 4));

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.OFFSETS_WENT_BACK);
    }

    @Test
    void an_acknowledged_message_that_no_consumer_of_a_group_got_is_a_gap() {
        given.removeIf(one -> one.group().equals(ALL) && one.place().offset() == 3);

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.GAPS);
    }

    @Test
    void a_created_topic_that_is_missing_is_a_violation() {
        gone.add("topic chaos-new-1 on n1");

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.FOUNDED_AND_GONE);
    }

    @Test
    void a_term_with_two_leaders_is_contested() {
        contested.add("broker-a in term 3: n0, n1");

        assertThat(judged().counts()).containsOnlyKeys(ViolationKind.CONTESTED_TERMS);
    }

    @Test
    void only_async_mode_with_a_replaced_master_may_lose_messages() {
        second.removeLast();
        first.removeLast();
        var findings = judged();

        assertThat(Guarantee.of(ClusterMode.ASYNC, true, false).isKept(findings))
                .isTrue();
        assertThat(Guarantee.of(ClusterMode.ASYNC, false, true).isKept(findings))
                .isFalse();
        assertThat(Guarantee.of(ClusterMode.SYNC, true, true).isKept(findings)).isFalse();
        assertThat(Guarantee.of(ClusterMode.RAFT, true, true).isKept(findings)).isFalse();
    }

    @Test
    void sync_mode_allows_an_offset_to_go_back_only_after_a_lone_master_was_replaced() {
        seen.add(seen(1, 4));
        var findings = judged();

        assertThat(findings.counts()).containsOnlyKeys(ViolationKind.OFFSETS_WENT_BACK);
        assertThat(Guarantee.of(ClusterMode.SYNC, true, true).isKept(findings)).isTrue();
        assertThat(Guarantee.of(ClusterMode.SYNC, true, false).isKept(findings)).isFalse();
        assertThat(Guarantee.of(ClusterMode.SYNC, false, true).isKept(findings)).isFalse();
        assertThat(Guarantee.of(ClusterMode.RAFT, true, true).isKept(findings)).isFalse();
    }

    @Test
    void a_stored_message_that_was_rejected_breaks_the_guarantee_even_in_async_mode() {
        sent.add(without(4, AckStatus.FAILED));
        store(4, 4);

        assertThat(Guarantee.of(ClusterMode.ASYNC, true, false).isKept(judged()))
                .isFalse();
    }
}
