// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.RequestSteps;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.shard.transaction.PendingTransactions;

/// Reads the topics of the undecided transactions that were loaded from a saved index, which has only their positions.
///
/// Owned by the shard's lane. Runs on every replica, in small steps.
final class PendingTopics implements Feature {

    /// The backoff before retrying half messages that could not be read.
    private static final int PAUSE_SECONDS = 10;

    private final ShardContext context;
    private final PendingTransactions pending;
    private final TransactionLog log;
    private boolean isReading;
    private int pauseSeconds;

    PendingTopics(ShardContext context, PendingTransactions pending, TransactionLog log) {
        this.context = context;
        this.pending = pending;
        this.log = log;
    }

    @Override
    public void everySecond() {
        if (!pending.undecidedByTopic().containsKey(PendingTransaction.UNKNOWN_TOPIC)) pauseSeconds = 0;
        else if (!isReading && log.isOpen() && --pauseSeconds < 0) {
            pauseSeconds = PAUSE_SECONDS;
            isReading = true;
            RequestSteps.inBackground(context, log::isOpen, Runnable::run)
                    .readEach(pending.all(), this::readTopic, () -> isReading = false);
        }
    }

    private void readTopic(PendingTransaction listed) {
        var transaction = pending.undecided(listed.position());
        if (transaction == null || !transaction.topic().equals(PendingTransaction.UNKNOWN_TOPIC)) return;
        log.read(transaction).ifPresent(half -> pending.setTopic(transaction, HalfMessages.realTopic(half)));
    }
}
