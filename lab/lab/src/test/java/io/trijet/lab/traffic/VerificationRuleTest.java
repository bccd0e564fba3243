// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.evidence.Acknowledged;
import io.trijet.harness.evidence.Expectation;
import io.trijet.harness.evidence.QueueName;
import io.trijet.harness.evidence.ReplicaTally;
import io.trijet.harness.evidence.SentMessageId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class VerificationRuleTest {
    private static final QueueName QUEUE = new QueueName("t", "broker-a", 0);
    private static final QueueName OTHER_QUEUE = new QueueName("t", "broker-a", 1);

    private final Expectation expectation = new Expectation(List.of(owed(0, 0, 1), owed(1, 1, 1), owed(2, 2, 2)));

    private static SentMessageId id(int sequence) {
        return new SentMessageId("0123456789ab", 0, sequence);
    }

    private static Acknowledged owed(int sequence, long offset, int attempts) {
        return new Acknowledged(id(sequence), QUEUE, offset, "ID", attempts);
    }

    private ReplicaTally tally(int... sequences) {
        var tally = new ReplicaTally("n0", expectation);
        for (int offset = 0; offset < sequences.length; offset++) {
            tally.message(QUEUE, offset, Optional.of(id(sequences[offset])));
        }
        return tally;
    }

    @Test
    void a_replica_that_has_everything_in_its_place_is_clean() {
        var result = tally(0, 1, 2).result();
        assertThat(result.found()).isEqualTo(3);
        assertThat(result.lost()).isZero();
        assertThat(result.isClean()).isTrue();
    }

    @Test
    void messages_that_are_not_in_the_ledger_are_read_but_not_judged() {
        var result = tally(0, 1, 2, 77).result();
        assertThat(result.read()).isEqualTo(4);
        assertThat(result.isClean()).isTrue();
    }

    @Test
    void a_missing_message_is_lost_and_named_with_its_place() {
        var result = tally(0, 1).result();
        assertThat(result.lost()).isEqualTo(1);
        assertThat(result.firstLost()).containsExactly("0123456789ab-0-2 at t/broker-a/0@2");
        assertThat(result.isClean()).isFalse();
    }

    @Test
    void another_message_at_an_acknowledged_place_is_a_reused_offset() {
        var result = tally(0, 1, 77).result();
        assertThat(result.reusedOffsets()).isEqualTo(1);
        assertThat(result.lost()).isEqualTo(1);
    }

    @Test
    void a_duplicate_that_a_retry_explains_is_counted_and_allowed() {
        var tally = tally(0, 1, 2);
        tally.message(OTHER_QUEUE, 0, Optional.of(id(2)));
        assertThat(tally.result().duplicated()).isEqualTo(1);
        assertThat(tally.result().isClean()).isTrue();
    }

    @Test
    void a_duplicate_that_no_retry_explains_is_a_violation() {
        var tally = tally(0, 1, 2);
        tally.message(OTHER_QUEUE, 0, Optional.of(id(1)));
        assertThat(tally.result().unexplainedDuplicates()).isEqualTo(1);
        assertThat(tally.result().isClean()).isFalse();
    }

    @Test
    void a_message_found_elsewhere_only_is_misplaced() {
        var tally = tally(0, 1);
        tally.message(QUEUE, 3, Optional.of(id(2)));
        assertThat(tally.result().lost()).isZero();
        assertThat(tally.result().misplaced()).isEqualTo(1);
        assertThat(tally.result().isClean()).isFalse();
    }

    @Test
    void sequential_sends_that_are_stored_in_reverse_are_out_of_order() {
        var swapped = new Expectation(List.of(owed(1, 0, 1), owed(0, 1, 1)));
        var tally = new ReplicaTally("n0", swapped);
        tally.message(QUEUE, 0, Optional.of(id(1)));
        tally.message(QUEUE, 1, Optional.of(id(0)));
        assertThat(tally.result().outOfOrder()).isEqualTo(1);
    }

    @Test
    void a_body_that_is_not_what_was_sent_is_corrupt() {
        var tally = tally(0, 1);
        tally.message(QUEUE, 2, Optional.empty());
        assertThat(tally.result().corrupt()).isEqualTo(1);
        assertThat(tally.result().isClean()).isFalse();
    }

    @Test
    void counts_come_from_the_leader_but_every_replica_must_be_clean() {
        var whole = tally(0, 1, 2).result();
        var behind = new ReplicaTally("n1", expectation).result();
        var verdict = VerificationRule.evaluate(3, List.of(behind, whole), Optional.of("n0"), true);
        assertThat(verdict.judgedBy()).isEqualTo("n0");
        assertThat(verdict.lost()).isZero();
        assertThat(verdict.ok()).isFalse();
    }

    @Test
    void without_a_leader_counts_come_from_the_replica_with_the_most_messages() {
        var whole = tally(0, 1, 2).result();
        var behind = new ReplicaTally("n1", expectation).result();
        assertThat(VerificationRule.evaluate(3, List.of(behind, whole), Optional.empty(), true)
                        .judgedBy())
                .isEqualTo("n0");
    }

    @Test
    void a_message_that_a_leaderless_replica_cannot_serve_yet_is_neither_lost_nor_ok() {
        var tally = tally(0, 1);
        tally.unserved(QUEUE, 2, Optional.of(id(2)));
        var verdict = VerificationRule.evaluate(3, List.of(tally.result()), Optional.empty(), true);
        assertThat(verdict.found()).isEqualTo(2);
        assertThat(verdict.notYetServed()).isEqualTo(1);
        assertThat(verdict.lost()).isZero();
        assertThat(verdict.ok()).isFalse();
        assertThat(verdict.whatToDo()).contains("promote?node=n0");
    }

    @Test
    void an_unserved_message_counts_only_with_the_right_id_at_the_right_offset() {
        var tally = tally(0, 1);
        tally.unserved(QUEUE, 2, Optional.empty());
        tally.unserved(QUEUE, 2, Optional.of(id(77)));
        tally.unserved(QUEUE, 3, Optional.of(id(2)));
        assertThat(tally.result().lost()).isEqualTo(1);
        assertThat(tally.result().notYetServed()).isZero();
    }

    @Test
    void the_replica_with_the_longest_log_is_judged_including_its_unserved_messages() {
        var served = tally(0, 1).result();
        var longer = new ReplicaTally("n1", expectation);
        longer.message(QUEUE, 0, Optional.of(id(0)));
        longer.unserved(QUEUE, 1, Optional.of(id(1)));
        longer.unserved(QUEUE, 2, Optional.of(id(2)));
        var verdict = VerificationRule.evaluate(3, List.of(served, longer.result()), Optional.empty(), true);
        assertThat(verdict.judgedBy()).isEqualTo("n1");
        assertThat(verdict.lost()).isZero();
    }

    @Test
    void replicas_that_differ_are_not_ok_however_clean() {
        var whole = tally(0, 1, 2).result();
        assertThat(VerificationRule.evaluate(3, List.of(whole), Optional.of("n0"), false)
                        .ok())
                .isFalse();
        assertThat(VerificationRule.evaluate(3, List.of(whole), Optional.of("n0"), true)
                        .ok())
                .isTrue();
    }

    @Test
    void no_replica_gives_no_verdict() {
        assertThatThrownBy(() -> VerificationRule.evaluate(0, List.of(), Optional.empty(), true))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
