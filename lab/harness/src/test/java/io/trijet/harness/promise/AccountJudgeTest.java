// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.promise;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.ledger.ClientKind;
import io.trijet.harness.ledger.ClientLibrary;
import io.trijet.harness.ledger.LedgerMessage;
import io.trijet.harness.ledger.MessageTag;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AccountJudgeTest {
    @ParameterizedTest
    @CsvSource({
        "1, 0, 1, '', true",
        "2, 0, 1, '', true",
        "0, 0, 1, '', false",
        "3, 0, 1, '', false",
        "1, 1, 1, '', false",
        "1, 0, 0, '', false",
        "1, 0, 2, '', false",
        "1, 0, 1, client-stuck, false"
    })
    void a_description_agrees_with_a_dead_letter_and_a_delayed_message_that_was_sent_twice(
            long owed, long dropped, long deadLetters, String cause, boolean agrees) {
        var day = new LedgerScript(ClientLibrary.GRPC, ClientKind.PUSH);
        day.attempt("m-1", 1, MessageTag.PLAIN, LedgerMessage.FAR_DELAY);
        day.send("m-1", 2, MessageTag.PLAIN, LedgerMessage.FAR_DELAY);
        day.send("m-2", 3, MessageTag.POISON, Duration.ZERO);
        day.fail("m-2", 4, day.group.lastAttempt());
        var described =
                new AccountJudge.Described(owed, dropped, deadLetters, cause.isEmpty() ? List.of() : List.of(cause));

        var differences = new AccountJudge(day.ledger, day.timeline)
                .differences(day.ledger.readers().iterator().next(), described);

        assertThat(differences.isEmpty()).isEqualTo(agrees);
    }

    @ParameterizedTest
    @CsvSource({"true, 5, true", "true, 9, false", "false, 5, false"})
    void a_message_is_a_dead_letter_without_its_last_call_only_if_a_process_crashes_just_then(
            boolean isCrash, double restartSeconds, boolean isDead) {
        var day = new LedgerScript(ClientLibrary.GRPC, ClientKind.PUSH);
        day.send("m-1", 3, MessageTag.POISON, Duration.ZERO);
        day.fail("m-1", 4, day.group.lastAttempt() - 1);
        day.restart(isCrash, restartSeconds);

        var judge = new AccountJudge(day.ledger, day.timeline);
        var group = day.ledger.readers().iterator().next();
        for (long deadLetters : List.of(0, 1))
            assertThat(judge.differences(group, new AccountJudge.Described(0, 0, deadLetters, List.of()))
                            .isEmpty())
                    .isEqualTo(isDead == (deadLetters == 1));
        assertThat(day.broken().isEmpty()).isEqualTo(isDead);
    }

    @ParameterizedTest
    @CsvSource({"19, 2, true", "19, 4, false", "21, 2, false", "5, 2, false"})
    void a_client_may_store_a_send_again_only_during_a_fault(double faultSeconds, long owed, boolean agrees) {
        var day = new LedgerScript(ClientLibrary.GRPC, ClientKind.PUSH);
        day.send("m-1", 20, MessageTag.PLAIN, LedgerMessage.FAR_DELAY);
        day.period("hang", RunTimeline.Nature.CLUSTER_FAULT, faultSeconds);

        var differences = new AccountJudge(day.ledger, day.timeline)
                .differences(day.ledger.readers().iterator().next(), new AccountJudge.Described(owed, 0, 0, List.of()));

        assertThat(differences.isEmpty()).isEqualTo(agrees);
    }

    @ParameterizedTest
    @CsvSource({"5, 2, true", "5, 3, false", "8, 2, false"})
    void a_dead_letter_may_be_stored_twice_only_if_a_node_fails_just_then(
            double faultSeconds, long deadLetters, boolean agrees) {
        var day = new LedgerScript(ClientLibrary.GRPC, ClientKind.PUSH);
        day.send("m-1", 3, MessageTag.POISON, Duration.ZERO);
        day.fail("m-1", 4, day.group.lastAttempt());
        day.period("kill", RunTimeline.Nature.CLUSTER_FAULT, faultSeconds);

        var differences = new AccountJudge(day.ledger, day.timeline)
                .differences(
                        day.ledger.readers().iterator().next(),
                        new AccountJudge.Described(0, 0, deadLetters, List.of()));

        assertThat(differences.isEmpty()).isEqualTo(agrees);
    }
}
