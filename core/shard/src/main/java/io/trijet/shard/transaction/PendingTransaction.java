// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

/// A half message whose transaction is not decided: the position of its record and its own, when it was
/// stored, and how often its producers were asked.
///
/// `immunitySeconds` is the message's own time before the first check; 0 if it has none. `dueNanos` is when to ask
/// next, by this node's monotonic clock.
public record PendingTransaction(
        long record, long position, long storeMillis, int immunitySeconds, int checks, long dueNanos) {
    PendingTransaction checked(long nextDueNanos) {
        return new PendingTransaction(record, position, storeMillis, immunitySeconds, checks + 1, nextDueNanos);
    }

    PendingTransaction due(long nextDueNanos) {
        return new PendingTransaction(record, position, storeMillis, immunitySeconds, checks, nextDueNanos);
    }
}
