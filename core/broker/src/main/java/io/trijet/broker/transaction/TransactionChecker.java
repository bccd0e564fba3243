// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.broker.feature.Feature;
import io.trijet.broker.view.SummedGauges;
import io.trijet.environment.Tunable;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.BrokerMetric;
import io.trijet.shard.ShardContext;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.shard.transaction.PendingTransactions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.function.BooleanSupplier;

/// Asks producers for the outcome of undecided transactions, and gives up after the last check (RocketMQ:
/// `TransactionalMessageServiceImpl.check`).
///
/// Owned by the shard's lane. Runs only on the leader, once a second, in small steps. The number of checks is in the
/// log, so the next leader continues the count. For a limited time, a check does not count if no producer is connected
/// that is known to answer it.
final class TransactionChecker implements Feature {
    private static final Tunable STEP_LOOKED_AT = new Tunable("TransactionChecker.STEP_LOOKED_AT", 1000, 1);
    private static final Tunable STEP_READ = new Tunable("TransactionChecker.STEP_READ", 20, 1);
    private static final Tunable STEP_READ_BYTES = new Tunable("TransactionChecker.STEP_READ_BYTES", 256 << 10, 1);
    /// What producers are asked within one second at most.
    private static final Tunable ROUND_READ = new Tunable("TransactionChecker.ROUND_READ", 1000, 16);

    private static final Tunable ROUND_READ_BYTES =
            new Tunable("TransactionChecker.ROUND_READ_BYTES", 16 << 20, 65_536);

    private final PendingTransactions pending;
    private final TransactionLog decisions;
    private final ShardContext context;
    private final ProducerCheckRelay producers;
    private final SummedGauges gauges;
    private final BooleanSupplier areDecisionsWaiting;
    private Iterator<PendingTransaction> left = Collections.emptyIterator();
    private int readCount;
    private long readBytes;

    TransactionChecker(
            ShardContext context,
            PendingTransactions pending,
            ProducerCheckRelay producers,
            SummedGauges gauges,
            TransactionLog decisions,
            BooleanSupplier areDecisionsWaiting) {
        this.context = context;
        this.pending = pending;
        this.producers = producers;
        this.gauges = gauges;
        this.decisions = decisions;
        this.areDecisionsWaiting = areDecisionsWaiting;
    }

    @Override
    public void everySecond() {
        boolean isReady = decisions.isReady();
        gauges.set(BrokerMetric.TRANSACTIONS_PENDING, context.number(), isReady ? pending.count() : 0);
        if (!isReady || left.hasNext()) return;
        left = pending.all().iterator();
        readCount = 0;
        readBytes = 0;
        lookOn();
    }

    private void lookOn() {
        // A transaction must not be given up while its decision waits.
        if (!decisions.isReady()
                || areDecisionsWaiting.getAsBoolean()
                || !lookAtSome()
                || readCount >= context.tuned(ROUND_READ)
                || readBytes >= context.tuned(ROUND_READ_BYTES)) left = Collections.emptyIterator();
        if (left.hasNext()) context.lane().yieldThen(this::lookOn);
    }

    /// False if there is no room to count the checks: nobody is asked then.
    private boolean lookAtSome() {
        long now = context.clock().nanos();
        int maxChecks = context.config().settings().transactions().maxChecks();
        long stepBytes = 0;
        var due = new ArrayList<PendingTransaction>();
        var messages = new ArrayList<StoredMessage>();
        for (int i = 0; i < context.tuned(STEP_LOOKED_AT) && left.hasNext(); i++) {
            var transaction = pending.undecided(left.next().position());
            if (transaction == null || transaction.dueNanos() - now > 0) continue;
            // Damaged ones are counted, too: they may be repaired, or never.
            var half = decisions.read(transaction);
            readCount++;
            stepBytes += half.map(StoredMessage::storedBytes).orElse(0);
            if (transaction.checks() >= maxChecks) {
                decisions.giveUp(transaction, half);
            } else {
                if (half.filter(this::waitsForProducer).isPresent()) pending.asked(transaction);
                else due.add(transaction);
                half.map(message -> HalfMessages.counted(message, transaction.checks() + 1))
                        .ifPresent(messages::add);
            }
            if (Math.max(due.size(), messages.size()) >= context.tuned(STEP_READ)
                    || stepBytes >= context.tuned(STEP_READ_BYTES)) break;
        }
        readBytes += stepBytes;
        if (!due.isEmpty() && !decisions.countChecks(due)) return false;
        messages.forEach(producers::ask);
        return true;
    }

    private boolean waitsForProducer(StoredMessage half) {
        long ageMillis = context.clock().wallMillis() - half.storeTimestamp();
        var wait = context.config().settings().transactions().producerWait();
        return ageMillis < wait.toMillis() && !producers.hasProducer(half);
    }
}
