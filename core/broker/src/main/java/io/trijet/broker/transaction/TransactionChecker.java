// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.broker.group.ClientOutbox;
import io.trijet.broker.group.ProducerRoster;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.PushToClient;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.shard.view.SummedGauges;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Asks producers for the outcome of undecided transactions, and gives up after the last check (RocketMQ:
/// `TransactionalMessageServiceImpl.check`).
///
/// Owned by the shard's lane. Runs only on the leader, once a second, in small steps. The number of checks is in the
/// log, so the next leader continues the count. For a limited time, a check does not count if no connected producer is
/// known to respond to checks. Checks continue beyond the maximum until this leader has asked every producer.
final class TransactionChecker implements Feature {
    private static final Tunable STEP_LOOKED_AT = new Tunable("TransactionChecker.STEP_LOOKED_AT", 1000, 1);
    private static final Tunable STEP_READ = new Tunable("TransactionChecker.STEP_READ", 20, 1);
    private static final Tunable STEP_READ_BYTES = new Tunable("TransactionChecker.STEP_READ_BYTES", 256 << 10, 1);
    /// The maximum number of half messages that are read and checked per second.
    private static final Tunable ROUND_READ = new Tunable("TransactionChecker.ROUND_READ", 1000, 16);

    private static final Tunable ROUND_READ_BYTES =
            new Tunable("TransactionChecker.ROUND_READ_BYTES", 16 << 20, 65_536);

    /// A transaction check that is about to be sent. `transaction` is the transaction's state after the check.
    /// `call` is the request to the producer; it is empty if none is connected or the half message is corrupt.
    ///
    /// Checks of a corrupt message count toward the limit, because it may never be repaired.
    private record Check(
            PendingTransaction transaction, boolean isCounted, Optional<PushToClient> call, boolean isRepeated) {}

    private final PendingTransactions pending;
    private final TransactionLog decisions;
    private final ShardContext context;
    private final ProducerRoster producers;
    private final ClientOutbox outbox;
    private final SummedGauges gauges;
    private final EndTransactionHandler ends;
    /// The next due transactions of this round, whose half messages are loaded together.
    private final ArrayDeque<PendingTransaction> due = new ArrayDeque<>();

    private Iterator<PendingTransaction> left = Collections.emptyIterator();
    /// Runs a round until it ends, or has used up this second's reads. It then continues where it stopped, because
    /// starting again would let the oldest transactions starve the others.
    private final Job checking;

    private int readCount;
    private long readBytes;

    /// Every half message below `seenPosition` was stored by the time `seenNanos`, whatever its date.
    private long seenPosition;

    private long seenNanos;

    TransactionChecker(
            ShardContext context,
            PendingTransactions pending,
            ProducerRoster producers,
            ClientOutbox outbox,
            SummedGauges gauges,
            TransactionLog decisions,
            EndTransactionHandler ends) {
        this.context = context;
        this.pending = pending;
        this.producers = producers;
        this.outbox = outbox;
        this.gauges = gauges;
        this.decisions = decisions;
        this.ends = ends;
        checking = Job.inEach(decisions::termScope, "checking transactions", ReadPriority.CLIENT, this::continueRound);
    }

    @Override
    public void everySecond() {
        boolean isReady = decisions.isReady();
        gauges.set(BrokerMetric.TRANSACTIONS_PENDING, context.number(), isReady ? pending.count() : 0);
        if (!isReady) endRound();
        if (!isReady || checking.isActive()) return;
        if (!isInRound()) left = pending.all().iterator();
        readCount = 0;
        readBytes = 0;
        checking.run();
    }

    private boolean isInRound() {
        return left.hasNext() || !due.isEmpty();
    }

    /// Checks the next batch of due transactions. Ends the round, and sends no checks, if the updated check counts
    /// cannot be appended to the log.
    private Next continueRound() throws ColdReadException {
        if (!decisions.isReady() || ends.isOverloaded() || !sendChecks(prepareChecks())) endRound();
        boolean hasReadsLeft = readCount < context.tuned(ROUND_READ) && readBytes < context.tuned(ROUND_READ_BYTES);
        return isInRound() && hasReadsLeft ? Next.MORE : Next.DONE;
    }

    private void endRound() {
        left = Collections.emptyIterator();
        due.clear();
    }

    private void findDue() {
        for (int i = 0;
                i < context.tuned(STEP_LOOKED_AT) && left.hasNext() && due.size() < context.tuned(STEP_READ);
                i++) ifDue(left.next()).ifPresent(due::add);
    }

    /// Returns the current state of a transaction if it needs a check now.
    private Optional<PendingTransaction> ifDue(PendingTransaction listed) {
        var transaction = pending.undecided(listed.position());
        if (transaction == null || transaction.dueNanos() - context.clock().nanos() > 0) return Optional.empty();
        if (ends.hasWaitingDecision(transaction.position())) return Optional.empty();
        return Optional.of(transaction);
    }

    /// Returns the checks of the next due transactions. They end before a cold half message, unless that comes first.
    private List<Check> prepareChecks() throws ColdReadException {
        if (due.isEmpty()) findDue();
        var checks = new ArrayList<Check>();
        long endBytes = readBytes + context.tuned(STEP_READ_BYTES);
        for (; !due.isEmpty() && readBytes < endBytes; due.remove()) {
            var transaction = ifDue(due.element()).orElse(null);
            if (transaction == null) continue;
            var read = checks.isEmpty()
                    ? Optional.of(readFirst(transaction))
                    : CachedReads.ifCached(() -> decisions.read(transaction));
            if (read.isEmpty()) break;
            prepareCheck(transaction, read.get()).ifPresent(checks::add);
        }
        return checks;
    }

    /// Reads the first due half message. If it is cold, the exception covers the other due ones too.
    private Optional<StoredMessage> readFirst(PendingTransaction transaction) throws ColdReadException {
        return CachedReads.attemptAhead(
                () -> decisions.read(transaction),
                () -> due.stream().skip(1),
                next -> ifDue(next).map(decisions::touch).orElse(0L));
    }

    private Optional<Check> prepareCheck(PendingTransaction transaction, Optional<StoredMessage> half) {
        readCount++;
        readBytes += half.map(StoredMessage::storedBytes).orElse(0);
        if (half.filter(HalfMessages::isVerdict).isEmpty()) return checkOrGiveUp(transaction, half);
        // Without room the verdict stays pending, and is due again in the next round.
        decisions.commit(half.orElseThrow(), AppendListener.NOBODY);
        return Optional.empty();
    }

    private Optional<Check> checkOrGiveUp(PendingTransaction transaction, Optional<StoredMessage> half) {
        boolean knowsAllProducers = producers.isComplete();
        var check = half.isPresent() ? nextCheck(transaction, half.get()) : undeliverableCheck(transaction, true);
        if (check.isPresent()) return check;

        // Reschedule the transaction: if it stayed due, it would be read in every round and starve later ones.
        if (!knowsAllProducers) pending.checkSent(transaction);
        else decisions.giveUp(transaction, half);
        return Optional.empty();
    }

    /// Returns the transaction's next check, or empty if it has used up all its checks.
    private Optional<Check> nextCheck(PendingTransaction transaction, StoredMessage half) {
        var candidates = producers.candidates(half);
        var numbers = candidates.ids().navigableKeySet();
        long spread = half.queueOffset() + transaction.checks();
        boolean isSendersTurn = isSendersTurn(transaction, candidates);
        var turn = hasChecksLeft(transaction)
                ? transaction.turns().next(numbers, candidates.sender(), isSendersTurn, spread)
                : transaction.turns().owed(numbers, candidates.sender(), spread);
        boolean isCounted = candidates.isAnswerable() || !waitsForProducer(transaction);
        if (turn.isEmpty()) return undeliverableCheck(transaction, isCounted);

        var clientId = Objects.requireNonNull(candidates.ids().get(turn.get().producer()));
        var call = HalfMessages.check(context.name(), HalfMessages.counted(half, transaction.checks() + 1), clientId);
        var asked = transaction.with(turn.get().after());
        return Optional.of(
                new Check(asked, isCounted, Optional.of(call), turn.get().isRepeated()));
    }

    /// Returns true if the next transaction check should go to the gRPC producer that sent the message. That
    /// producer may be stuck, and the topic's other producers may have no checker, so checks alternate between
    /// them, starting with the sender. Checks that do not count toward the limit always go to the sender.
    private static boolean isSendersTurn(PendingTransaction transaction, ProducerRoster.Candidates candidates) {
        return transaction.checks() % 2 == 0 || !candidates.isAnswerable();
    }

    private Optional<Check> undeliverableCheck(PendingTransaction transaction, boolean isCounted) {
        return hasChecksLeft(transaction)
                ? Optional.of(new Check(transaction, isCounted, Optional.empty(), false))
                : Optional.empty();
    }

    private boolean hasChecksLeft(PendingTransaction transaction) {
        return transaction.checks() < context.config().settings().transactions().maxChecks();
    }

    private boolean waitsForProducer(PendingTransaction transaction) {
        return ageMillis(transaction)
                < context.config().settings().transactions().producerWait().toMillis();
    }

    /// Returns the age of a half message. If a wrong clock has dated it in the future, its age counts from when this
    /// node noticed that.
    private long ageMillis(PendingTransaction transaction) {
        long ageMillis = context.clock().wallMillis() - transaction.storeMillis();
        if (ageMillis >= 0) return ageMillis;
        if (transaction.position() >= seenPosition) {
            seenPosition = pending.position();
            seenNanos = context.clock().nanos();
        }
        return TimeUnit.NANOSECONDS.toMillis(context.clock().nanos() - seenNanos);
    }

    private boolean sendChecks(List<Check> checks) {
        var counted =
                checks.stream().filter(Check::isCounted).map(Check::transaction).toList();
        if (!counted.isEmpty() && !decisions.countChecks(counted)) return false;

        for (var check : checks) {
            if (!check.isCounted) pending.checkSent(check.transaction);
            if (check.call.isPresent()) outbox.toClient(check.call.get(), check.isRepeated);
            else context.meter().add(BrokerMetric.TRANSACTION_CHECKS_UNHEARD, 1);
        }
        return true;
    }
}
