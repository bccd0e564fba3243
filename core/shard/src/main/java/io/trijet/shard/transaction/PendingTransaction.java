// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.transaction;

/// A half message whose transaction is undecided: the position of its record and its own position, its store time, and
/// the number of checks so far.
///
/// `immunitySeconds` is the message's own delay before the first check; 0 if it has none. `dueNanos` is the time of the
/// next check, on this node's monotonic clock. Like `turns`, it is neither replicated nor saved.
public record PendingTransaction(
        long record,
        long position,
        long storeMillis,
        int immunitySeconds,
        int checks,
        long dueNanos,
        CheckTurns turns,
        String topic) {
    /// The placeholder topic of a transaction loaded from a saved index, until its half message has been read.
    public static final String UNKNOWN_TOPIC = "";

    PendingTransaction ofTopic(String known) {
        return new PendingTransaction(record, position, storeMillis, immunitySeconds, checks, dueNanos, turns, known);
    }

    PendingTransaction checked(long nextDueNanos) {
        return new PendingTransaction(
                record, position, storeMillis, immunitySeconds, checks + 1, nextDueNanos, turns, topic);
    }

    PendingTransaction due(long nextDueNanos) {
        return new PendingTransaction(
                record, position, storeMillis, immunitySeconds, checks, nextDueNanos, turns, topic);
    }

    public PendingTransaction with(CheckTurns taken) {
        return new PendingTransaction(record, position, storeMillis, immunitySeconds, checks, dueNanos, taken, topic);
    }
}
