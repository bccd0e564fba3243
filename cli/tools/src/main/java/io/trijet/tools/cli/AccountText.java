// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.GroupAccount;
import io.trijet.api.answer.OffsetReset;
import io.trijet.protocol.text.TextTable;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Formats a consumer group's account (its owed and dropped messages) as human-readable text. Pure.
final class AccountText {
    static final String UNKNOWN = "unknown";

    private AccountText() {}

    static String summary(Optional<GroupAccount.AccountTotals> totals) {
        return totals.map(sums -> "account: owed " + sums.owed() + ", dropped " + dropped(sums.dropped(), sums.exact()))
                .orElse("account: unknown; a leader is not responding, is still counting, or runs an earlier version");
    }

    static String dropped(long count, boolean isExact) {
        return isExact ? Long.toString(count) : count == 0 ? UNKNOWN : "at least " + count;
    }

    /// Formats a group's outstanding messages, dropped messages and pending offset resets as tables, each after a
    /// blank line. Empty tables are omitted.
    static String tables(GroupAccount account) {
        return table(
                        account.topics(),
                        List.of("OWED FROM", "UNREAD", "IN FLIGHT", "RETRYING", "DELAYED", "UNDECIDED"),
                        (table, row) -> table.row(
                                row.topic(),
                                row.unread(),
                                row.inFlight(),
                                row.retrying(),
                                row.delayed(),
                                row.undecided()))
                + table(
                        account.dropped().orElse(List.of()),
                        List.of("DROPPED FROM", "REASON", "MESSAGES", "LAST"),
                        (table, row) -> table.row(
                                row.topic().isEmpty() ? "any topic" : row.topic(),
                                row.reason(),
                                dropped(row.messages(), row.exact()),
                                CommandContext.time(row.lastMillis())))
                + table(
                        account.pendingResets(),
                        List.of("PENDING RESET", "TO", "REASON"),
                        (table, row) -> table.row(
                                row.topic() + "/" + row.brokerName() + "/" + row.queue(), row.to(), row.text()));
    }

    private static <T> String table(List<T> rows, List<String> titles, BiConsumer<TextTable, T> row) {
        return rows.isEmpty() ? "" : "\n" + CommandContext.table(rows, titles, row);
    }

    /// Returns a line that counts the messages unaffected by an offset reset, or an empty string if there are none.
    static String remaining(OffsetReset plan) {
        if (plan.remaining().isEmpty())
            return "still owed: an unknown number of retrying, delayed and undecided messages\n";
        var left = plan.remaining().get();
        if (left.retrying() + left.delayed() + left.undecided() == 0) return "";
        return "still owed: " + left.retrying() + " retrying, " + left.delayed() + " delayed, " + left.undecided()
                + " undecided\n";
    }
}
