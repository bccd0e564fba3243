// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.function.Consumer;

/// A committed message is delivered exactly once and a rolled-back one never, whatever happened between the half
/// message and its decision.
public final class TransactionsEndAsDecided {
    private TransactionsEndAsDecided() {}

    /// Checks the transactions against `delivered`, one replica's messages of the topic that only transactions
    /// write. A committed message may be missing if retention deleted its half message. See `Guarantee` for
    /// `acknowledgedSurvives`.
    public static void check(
            Collection<Transaction> transactions,
            ReplicaContents delivered,
            boolean acknowledgedSurvives,
            Consumer<String> violated) {
        Map<String, Integer> copies = new HashMap<>();
        for (var messages : delivered.messages().values())
            for (var message : messages) copies.merge(message.id(), 1, Integer::sum);
        var known = new HashSet<String>();
        for (var transaction : transactions) {
            known.add(transaction.id());
            int count = copies.getOrDefault(transaction.id(), 0);
            boolean mayBeGone = !acknowledgedSurvives
                    || !transaction.isAcknowledged()
                    || transaction.halfPosition() < delivered.start(transaction.broker());
            if (!transaction.isCommitted() && count > 0)
                violated.accept(transaction + " was rolled back and is delivered " + count + " times");
            if (transaction.isCommitted() && count > 1)
                violated.accept(transaction + " is delivered " + count + " times");
            if (transaction.isCommitted() && count == 0 && !mayBeGone)
                violated.accept(transaction + " was committed and is not delivered");
        }
        for (var id : copies.keySet())
            if (!known.contains(id)) violated.accept(id + " is delivered but was never sent");
    }
}
