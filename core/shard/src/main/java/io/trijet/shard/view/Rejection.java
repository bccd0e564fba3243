// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.view;

import io.trijet.protocol.Response;
import io.trijet.shard.log.DiskMonitor;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.Log;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// A condition under which a shard on this node rejects a kind of request for as long as the condition lasts, with the
/// reason and the remedy. The rejection of a single request, such as for a wrong topic, is not one.
public record Rejection(Kind kind, String why) {
    /// The condition of a leader whose sends have outrun its indexing.
    public static final Rejection INDEX_OVERRUN =
            new Rejection(Kind.SENDS, "too many messages are waiting to be indexed: set quotas, or add IOPS or memory");

    private Rejection(Kind kind, Response response) {
        this(kind, Objects.requireNonNull(response.remark()));
    }

    /// The kind of requests that are rejected.
    public enum Kind {
        /// All sends are rejected.
        SENDS,
        /// Sends of one type, such as transactional messages, are rejected.
        SOME_SENDS,
        /// Pulls from a part of the log are rejected.
        SOME_PULLS;

        /// Returns the name used in metric labels and web pages.
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// Returns all current rejection conditions of a shard. Must be called on the shard's lane.
    public static List<Rejection> of(
            Log log, DiskMonitor disk, PendingTransactions transactions, Timers timers, int maxDelayed) {
        var found = new ArrayList<Rejection>();
        disk.noRoom().ifPresent(full -> found.add(new Rejection(Kind.SENDS, full)));
        if (!transactions.hasRoom()) found.add(new Rejection(Kind.SOME_SENDS, transactions.rejection()));
        if (timers.index().pendingCount() >= maxDelayed)
            found.add(new Rejection(
                    Kind.SOME_SENDS,
                    "the limit of pending delayed messages is reached: max-delayed-messages = " + maxDelayed));
        disk.delayed().rejection().ifPresent(full -> found.add(new Rejection(Kind.SOME_SENDS, full)));
        int damaged = log.corruptRanges().size();
        if (damaged > 0)
            found.add(
                    new Rejection(
                            Kind.SOME_PULLS,
                            damaged
                                    + " corrupt ranges of the log are not served by this node until they are repaired from another node"));
        int files = log.damagedRanges().size() - damaged;
        if (files > 0)
            found.add(new Rejection(
                    Kind.SOME_PULLS,
                    files + " kept files are corrupt: their unreadable messages"
                            + " are not served by this node until they are repaired"));
        return List.copyOf(found);
    }
}
