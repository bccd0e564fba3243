// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

/// A half message whose transaction is undecided: the position of its record and its own position, its store time, and
/// the number of checks so far.
///
/// `immunitySeconds` is the message's own delay before the first check; 0 if it has none. `dueNanos` is the time of the
/// next check, on this node's monotonic clock.
public record PendingTransaction(
        long record, long position, long storeMillis, int immunitySeconds, int checks, long dueNanos) {
    PendingTransaction checked(long nextDueNanos) {
        return new PendingTransaction(record, position, storeMillis, immunitySeconds, checks + 1, nextDueNanos);
    }

    PendingTransaction due(long nextDueNanos) {
        return new PendingTransaction(record, position, storeMillis, immunitySeconds, checks, nextDueNanos);
    }
}
