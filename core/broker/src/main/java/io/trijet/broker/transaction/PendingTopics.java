// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.shard.transaction.PendingTransactions;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;

/// Reads the topics of the undecided transactions that were loaded from a saved index, which has only their positions.
///
/// Owned by the shard's lane. Runs on every replica, in small steps.
final class PendingTopics implements Feature {

    /// The backoff before retrying half messages that could not be read.
    private static final int PAUSE_SECONDS = 10;

    private static final Tunable STEP_COUNT = new Tunable("PendingTopics.STEP_COUNT", 32, 1);
    private static final Tunable STEP_BYTES = new Tunable("PendingTopics.STEP_BYTES", 256 << 10, 1);

    private final ShardContext context;
    private final PendingTransactions pending;
    private final TransactionLog log;
    private final Job reading;

    /// The next transactions, whose half messages are loaded together.
    private final ArrayDeque<PendingTransaction> next = new ArrayDeque<>();

    private Iterator<PendingTransaction> left = Collections.emptyIterator();
    private int pauseSeconds;

    PendingTopics(ShardContext context, PendingTransactions pending, TransactionLog log) {
        this.context = context;
        this.pending = pending;
        this.log = log;
        reading = Job.in(context.lane(), "reading the topics of transactions", ReadPriority.BACKGROUND, this::readSome);
    }

    @Override
    public void everySecond() {
        if (!pending.undecidedByTopic().containsKey(PendingTransaction.UNKNOWN_TOPIC)) pauseSeconds = 0;
        else if (!reading.isActive() && --pauseSeconds < 0) {
            pauseSeconds = PAUSE_SECONDS;
            left = pending.all().iterator();
            reading.run();
        }
    }

    private Next readSome() throws ColdReadException {
        while (left.hasNext() && next.size() < context.tuned(STEP_COUNT)) next.add(left.next());
        for (long bytes = 0; !next.isEmpty() && bytes < context.tuned(STEP_BYTES); next.remove())
            bytes += CachedReads.attemptAhead(
                    () -> readTopic(next.element()), () -> next.stream().skip(1), this::readTopic);
        return next.isEmpty() && !left.hasNext() ? Next.DONE : Next.MORE;
    }

    /// Reads the transaction's topic unless it is known, and returns the number of bytes read.
    private long readTopic(PendingTransaction listed) {
        var transaction = pending.undecided(listed.position());
        if (transaction == null || !transaction.topic().equals(PendingTransaction.UNKNOWN_TOPIC)) return 0;
        var half = log.read(transaction);
        half.ifPresent(found -> pending.setTopic(transaction, HalfMessages.realTopic(found)));
        return half.map(StoredMessage::storedBytes).orElse(0);
    }
}
