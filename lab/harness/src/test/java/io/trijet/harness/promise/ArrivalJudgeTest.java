// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.ledger.LedgerMessage;
import io.trijet.harness.ledger.MessageTag;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ArrivalJudgeTest {
    private static final ClientRole PUSH = ClientRole.consumer(ClientLibrary.GRPC, ClientKind.PUSH, LedgerScript.TOPIC);

    private final LedgerScript day = new LedgerScript(ClientKind.PRODUCER, PUSH.filtered());
    private final LedgerScript ordered = new LedgerScript(ClientLibrary.JAVA_4, ClientKind.ORDERED);
    private final LedgerScript transactions = new LedgerScript(ClientKind.TRANSACTION_PRODUCER, PUSH);

    private void decide(String id, double at, boolean commits) {
        transactions.add(new LedgerEntry.Decision(LedgerScript.micros(at), id, commits));
    }

    @Test
    void duplicates_and_messages_that_are_not_owed_break_no_rule() {
        day.send("m-1", 1);
        day.consume("m-1", 1);
        day.consume("m-1", 30);
        day.send("m-2", 1, MessageTag.UNWANTED, Duration.ZERO);
        day.send("m-3", 1, MessageTag.PLAIN, LedgerMessage.FAR_DELAY);

        assertThat(day.broken()).isEmpty();
        assertThat(day.verdict().duplicates()).isEqualTo(1);
    }

    @Test
    void a_message_that_never_arrives_is_lost() {
        day.send("m-1", 1);

        assertThat(day.broken()).containsExactly("never-consumed");
    }

    @Test
    void each_broadcasting_process_must_get_every_message() {
        var script = new LedgerScript(ClientLibrary.JAVA_5, ClientKind.BROADCASTING);
        script.add(new LedgerEntry.Started(0, script.group.name(), "two"));
        script.send("m-1", 1);
        script.consume("m-1", 1);

        assertThat(script.verdict().violations())
                .extracting(PromiseVerdict.Violations::who)
                .containsExactly("orders-java5-broadcasting@two");
    }

    @Test
    void a_send_that_never_succeeds_is_reported() {
        day.attempt("m-1", 1, MessageTag.PLAIN, Duration.ZERO);

        assertThat(day.broken()).containsExactly("never-acknowledged");
    }

    @Test
    void a_failed_message_must_come_again_until_its_last_attempt() {
        day.send("m-1", 1, MessageTag.POISON, Duration.ZERO);
        for (int attempt = 1; attempt <= ClientRole.MAX_RETRIES; attempt++) day.fail("m-1", attempt, attempt);
        assertThat(day.broken()).containsExactly("never-consumed");

        day.fail("m-1", 6, PUSH.lastAttempt());
        assertThat(day.broken()).isEmpty();
    }

    @Test
    void a_healthy_message_must_not_become_a_dead_letter() {
        day.send("m-1", 1, MessageTag.FLAKY, Duration.ZERO);
        day.fail("m-1", 1, PUSH.lastAttempt());

        assertThat(day.broken()).containsExactly("never-consumed");
    }

    @Test
    void a_corrupt_message_and_one_that_the_filter_excludes_must_not_arrive() {
        day.consume(LedgerEntry.CORRUPT, 1);
        day.send("m-1", 2, MessageTag.UNWANTED, Duration.ZERO);
        day.consume("m-1", 2);

        assertThat(day.broken()).containsExactly("never-sent", "filtered-out");
    }

    @Test
    void a_delayed_message_must_not_be_early() {
        day.send("m-1", 1, MessageTag.PLAIN, Duration.ofSeconds(5));
        day.consume("m-1", 5.9);

        assertThat(day.broken()).containsExactly("early");
    }

    @Test
    void a_transaction_arrives_only_after_its_commit() {
        transactions.send("m-1", 1);
        decide("m-1", 20, true);
        transactions.consume("m-1", 21);
        transactions.send("m-2", 1);
        decide("m-2", 1, false);
        assertThat(transactions.broken()).isEmpty();

        transactions.consume("m-2", 2);
        transactions.send("m-3", 3);
        transactions.consume("m-3", 4);
        decide("m-3", 9, true);
        transactions.send("m-4", 5);
        assertThat(transactions.broken()).containsExactly("rolled-back", "early", "never-checked");
    }

    @Test
    void a_message_must_not_overtake_an_earlier_one_of_its_key() {
        for (var id : List.of("a-1", "b-1", "a-2", "b-2")) ordered.send(id, 1);
        ordered.consume("b-1", 1.1);
        ordered.consume("b-2", 1.2);
        ordered.consume("b-1", 1.3);
        ordered.fail("a-1", 1.4, 1);
        ordered.consume("a-2", 1.5);
        ordered.consume("a-1", 1.6);

        assertThat(ordered.verdict().violations())
                .singleElement()
                .asString()
                .contains("out-of-order", "message a-2 in broker-a/0 overtook a-1", "count=1");
    }
}
