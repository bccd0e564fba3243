// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.environment.Tunable;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.shard.transaction.PendingTransactions;
import java.util.Collections;
import java.util.Iterator;

/// Reads the topics of the undecided transactions that were loaded from a saved index, which has only their positions.
///
/// Owned by the shard's lane. Runs on every replica, in small steps.
final class PendingTopics implements Feature {
    private static final Tunable STEP = new Tunable("PendingTopics.STEP", 20, 1);
    private static final Tunable STEP_BYTES = new Tunable("PendingTopics.STEP_BYTES", 256 << 10, 1);
    /// The backoff before retrying half messages that could not be read.
    private static final int PAUSE_SECONDS = 10;

    private final ShardContext context;
    private final PendingTransactions pending;
    private final TransactionLog log;
    private Iterator<PendingTransaction> left = Collections.emptyIterator();
    private int pauseSeconds;

    PendingTopics(ShardContext context, PendingTransactions pending, TransactionLog log) {
        this.context = context;
        this.pending = pending;
        this.log = log;
    }

    @Override
    public void everySecond() {
        if (!pending.undecidedByTopic().containsKey(PendingTransaction.UNKNOWN_TOPIC)) pauseSeconds = 0;
        else if (!left.hasNext() && --pauseSeconds < 0) {
            pauseSeconds = PAUSE_SECONDS;
            left = pending.all().iterator();
            readSome();
        }
    }

    private void readSome() {
        if (!log.isOpen()) return;
        long bytes = 0;
        for (int i = 0; i < context.tuned(STEP) && bytes < context.tuned(STEP_BYTES) && left.hasNext(); i++) {
            var transaction = pending.undecided(left.next().position());
            if (transaction == null || !transaction.topic().equals(PendingTransaction.UNKNOWN_TOPIC)) continue;

            var half = log.read(transaction);
            half.ifPresent(message -> pending.setTopic(transaction, HalfMessages.realTopic(message)));
            bytes += half.map(StoredMessage::storedBytes).orElse(0);
        }
        if (left.hasNext()) context.lane().yieldThen(this::readSome);
    }
}
