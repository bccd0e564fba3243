// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.api.answer.GroupAccount;
import io.trijet.protocol.body.Account;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.body.PendingReset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The account of a group as commands print it, from the responses of two broker names.
final class AccountTextTest {
    private static Accounts response(boolean isComplete, boolean countsDrops) {
        return new Accounts(
                List.of(new Account("g", "t", 1, 2, 3, 4, 5, 0, 1)),
                List.of(
                        Drop.of("g", "t", DropReason.RETENTION, 6),
                        Drop.unknown(Drop.ANY, Drop.ANY, DropReason.DATA_LOSS)),
                List.of(new PendingReset("t", 0, 9, PendingReset.Reason.PAUSED)),
                isComplete,
                countsDrops,
                false);
    }

    private static String text(Accounts second) {
        var account = GroupAccount.of(Map.of("a", response(true, true), "b", second));
        return AccountText.summary(account.map(GroupAccount::totals))
                + account.map(AccountText::tables).orElse("").replaceAll(" +", " ");
    }

    @Test
    void the_broker_names_are_summed() {
        assertThat(text(response(true, true)))
                .contains(
                        "owed 30, dropped at least 12",
                        "t 2 4 6 8 10",
                        "t retention 12",
                        "any topic data_loss unknown",
                        "t/b/0 9 the group is paused");
    }

    @Test
    void a_total_is_unknown_if_any_broker_name_does_not_know_its_part() {
        assertThat(text(response(false, true))).startsWith("account: unknown");
        assertThat(text(response(true, false))).startsWith("account: owed 30, dropped unknown");
    }
}
