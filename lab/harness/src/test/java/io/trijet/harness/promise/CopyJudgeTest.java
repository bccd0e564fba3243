// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import static io.trijet.harness.promise.LedgerScript.micros;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.ClientRole;
import io.trijet.harness.ledger.LedgerEntry;
import io.trijet.harness.promise.CopyJudge.Unanswered;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CopyJudgeTest {
    private LedgerScript script = new LedgerScript(ClientLibrary.JAVA_5, ClientKind.PUSH);

    private void read(String id, String messageId, String place) {
        script.add(new LedgerEntry.Copy(micros(100), id, messageId, place));
    }

    private void storeTwice(String id, double at) {
        script.send(id, at);
        read(id, "A", "broker-a/0@1");
        read(id, "A", "broker-b/0@1");
    }

    private List<PromiseBreach> breaches(Unanswered... excuses) {
        return new CopyJudge(script.ledger, List.of(LedgerScript.TOPIC), 0).breaches(List.of(excuses));
    }

    @Test
    void a_second_copy_is_a_violation_only_on_a_topic_with_deduplication() {
        storeTwice("k-0", 1);

        assertThat(breaches()).singleElement().satisfies(breach -> {
            assertThat(breach.kind()).isEqualTo(PromiseBreach.Kind.STORED_TWICE);
            assertThat(breach.detail()).contains("k-0", "broker-a/0@1", "broker-b/0@1");
        });
        assertThat(new CopyJudge(script.ledger, List.of("other"), 0).breaches(List.of()))
                .isEmpty();
    }

    @Test
    void a_second_delivery_and_a_send_with_a_new_message_id_are_no_second_copies() {
        script.send("k-0", 1);
        read("k-0", "A", "broker-a/0@1");
        read("k-0", "A", "broker-a/0@1");
        read("k-0", "B", "broker-a/0@2");

        assertThat(breaches()).isEmpty();
    }

    @Test
    void a_check_without_an_answer_excuses_one_copy_of_its_own_time() {
        storeTwice("k-0", 1);
        storeTwice("k-1", 11);
        storeTwice("k-2", 12);
        storeTwice("k-3", 21);

        assertThat(breaches(new Unanswered(micros(10), micros(20), 1)))
                .extracting(PromiseBreach::micros)
                .containsExactly(micros(1), micros(12), micros(21));
        assertThat(breaches(new Unanswered(micros(10), micros(20), 9)))
                .extracting(PromiseBreach::micros)
                .containsExactly(micros(1), micros(21));
    }

    @Test
    void a_send_that_began_before_the_topic_got_deduplication_may_be_stored_twice() {
        storeTwice("k-0", 1);
        storeTwice("k-1", 2);

        assertThat(new CopyJudge(script.ledger, List.of(LedgerScript.TOPIC), micros(2)).breaches(List.of()))
                .extracting(PromiseBreach::micros)
                .containsExactly(micros(2));
    }

    @Test
    void a_transaction_may_be_stored_twice() {
        script = new LedgerScript(
                ClientKind.TRANSACTION_PRODUCER,
                ClientRole.consumer(ClientLibrary.JAVA_5, ClientKind.PUSH, LedgerScript.TOPIC));
        storeTwice("k-0", 1);

        assertThat(breaches()).isEmpty();
    }
}
