// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.view;

import io.trijet.shard.log.Housekeeping;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Refusal of a kind of requests by a broker name on this node, for as long as a state lasts,
/// with the reason and what to do. What only one request is refused for, as a wrong topic, is none.
public record Refusal(Kind kind, String why) {
    /// Kind of requests that are refused.
    public enum Kind {
        /// Every send.
        SENDS,
        /// Sends of a kind, as transactions.
        SOME_SENDS,
        /// Pulls of a part of the log.
        SOME_PULLS;

        /// As labels and pages have it.
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// All of a shard, on its lane.
    public static List<Refusal> of(
            Log log, Housekeeping housekeeping, PendingTransactions transactions, Timers timers, int maxDelayed) {
        var found = new ArrayList<Refusal>();
        housekeeping.noRoom().ifPresent(why -> found.add(new Refusal(Kind.SENDS, why)));
        if (!transactions.hasRoom()) found.add(new Refusal(Kind.SOME_SENDS, transactions.refusal()));
        if (timers.index().pendingCount() >= maxDelayed)
            found.add(new Refusal(
                    Kind.SOME_SENDS,
                    "no delayed message is taken: max-delayed-messages = " + maxDelayed + " wait for their time"));
        int damaged = log.corruptRanges().size();
        if (damaged > 0)
            found.add(new Refusal(
                    Kind.SOME_PULLS,
                    damaged + " damaged ranges of the log are not served here until another node has repaired them"));
        int files = log.damagedRanges().size() - damaged;
        if (files > 0)
            found.add(new Refusal(
                    Kind.SOME_PULLS,
                    files + " kept files are damaged: their unreadable messages are not served here until repaired"));
        return List.copyOf(found);
    }
}
