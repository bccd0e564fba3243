// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Clock;
import io.trijet.environment.Meter;
import io.trijet.environment.Scope;
import io.trijet.protocol.Response;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.message.WireHost;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.shard.transaction.PendingTransactions;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the leader's decisions on half messages to the log.
///
/// Owned by the shard's lane. Each half message gets one decision: in the leader's own term
/// `PendingTransactions` remembers it, and nothing is decided before all records of earlier terms are
/// indexed.
final class TransactionLog {
    private static final Logger logger = LoggerFactory.getLogger(TransactionLog.class);

    private final Transactions.Parts parts;
    private final PendingTransactions pending;
    private final MessageWriter writer;
    private final Clock clock;
    private final Meter meter;
    private final WireHost host;
    /// The log's end at the start of this term. Decisions below it belong to earlier terms.
    private long knownFrom = Long.MAX_VALUE;

    TransactionLog(ShardContext context, Transactions.Parts parts) {
        this.parts = parts;
        pending = parts.pending();
        writer = parts.writer();
        clock = context.clock();
        meter = context.meter();
        host = WireHost.of(context.storeHost());
    }

    /// Called when leadership changes. Blocks new commits and rollbacks until the existing log is indexed, because
    /// it may already contain decisions on the same transactions.
    void begin() {
        knownFrom = parts.log().end();
        pending.forgetUnsafe();
    }

    /// Returns true if this node is the leader and knows every decision of earlier terms.
    boolean isReady() {
        return parts.leadership().isHere() && pending.position() >= knownFrom;
    }

    /// Returns the scope of the current leadership.
    Scope termScope() {
        return parts.leadership().termScope();
    }

    /// Reads a transaction's half message. Returns empty if it is corrupt; it may be repaired later.
    Optional<StoredMessage> read(PendingTransaction transaction) {
        return parts.finder()
                .bytesAt(transaction.record(), transaction.position())
                .map(bytes -> MessageCodec.decode(bytes, 0));
    }

    /// Reads a half message as a `ColdReadException.Probe`, and returns its size.
    long touch(PendingTransaction transaction) {
        return parts.finder().touch(transaction.record());
    }

    /// Commits a transaction by appending the real message, which is delivered once it is below the high watermark.
    /// Returns an error response if there is no room to append, and otherwise null.
    @Nullable
    Response commit(StoredMessage half, AppendListener waiter) {
        var topic = parts.topics().find(HalfMessages.realTopic(half));
        var draft = HalfMessages.committed(half, topic);
        int bytes = (int) writer.payloadBytes(List.of(draft));
        var full = writer.rejection(bytes);
        if (full != null) return full;
        // No consumer can read the message unless its topic is recreated. The drop record may use up the
        // remaining append capacity.
        if (topic == null) parts.state().drop(Drop.of(Drop.ANY, draft.topic(), DropReason.DELETION, 1));
        appendDecision(MessageWriter.position(half.physicalOffset()), draft, bytes, waiter);
        parts.traffic().in(draft.topic(), 1, bytes);
        meter.add(BrokerMetric.TRANSACTIONS_COMMITTED, 1);
        return null;
    }

    @Nullable
    Response rollBack(StoredMessage half, AppendListener waiter) {
        var full = decide(half.physicalOffset(), rollbackOf(half.physicalOffset()), waiter);
        if (full == null) meter.add(BrokerMetric.TRANSACTIONS_ROLLED_BACK, 1);
        return full;
    }

    private MessageDraft rollbackOf(long halfPhysicalOffset) {
        return HalfMessages.rolledBack(halfPhysicalOffset, clock.wallMillis(), host);
    }

    /// Gives up a transaction that no producer has decided. Its message is moved to the queue of given-up
    /// transactions for operators, or discarded if it is corrupt. If there is no room, the transaction stays
    /// pending.
    void giveUp(PendingTransaction transaction, Optional<StoredMessage> half) {
        long physicalOffset = writer.physicalOffset(transaction.position());
        var draft = half.map(message -> writer.fitted(HalfMessages.undecided(message, transaction.checks())))
                .orElseGet(() -> rollbackOf(physicalOffset));
        int bytes = (int) writer.payloadBytes(List.of(draft));
        if (writer.rejection(bytes) != null) return;

        // In this order, a leader change between the two records counts the transaction twice instead of never.
        var topic = half.map(HalfMessages::realTopic).orElse(transaction.topic());
        parts.state().drop(Drop.of("", topic, DropReason.TRANSACTION_GIVEN_UP, 1));
        appendDecision(transaction.position(), draft, bytes, AppendListener.NOBODY);
        if (half.isEmpty()) logger.error("discarding a corrupt half message: position={}", transaction.position());
        meter.add(BrokerMetric.TRANSACTIONS_UNDECIDED, 1);
    }

    /// Appends an operator's decision. Returns an error response if there is no room, and otherwise null.
    @Nullable
    Response addVerdict(MessageDraft verdict, AppendListener waiter) {
        var full = decide(verdict.preparedTransactionOffset(), writer.fitted(verdict), waiter);
        if (full == null && !HalfMessages.isCommit(verdict.sysFlag()))
            meter.add(BrokerMetric.TRANSACTIONS_ROLLED_BACK, 1);
        return full;
    }

    /// Appends a record that increments each transaction's check count. Returns false if there is no room to
    /// append.
    boolean countChecks(List<PendingTransaction> asked) {
        var positions = asked.stream().mapToLong(PendingTransaction::position).toArray();
        var record = HalfMessages.checks(positions, clock.wallMillis(), host);
        int bytes = (int) writer.payloadBytes(List.of(record));
        if (writer.rejectionWithReserve(bytes) != null) return false;
        append(record, bytes, AppendListener.NOBODY);
        asked.forEach(pending::checkSent);
        meter.add(BrokerMetric.TRANSACTION_CHECKS, asked.size());
        return true;
    }

    private @Nullable Response decide(long halfPhysicalOffset, MessageDraft decision, AppendListener waiter) {
        int bytes = (int) writer.payloadBytes(List.of(decision));
        var full = writer.rejection(bytes);
        if (full == null) appendDecision(MessageWriter.position(halfPhysicalOffset), decision, bytes, waiter);
        return full;
    }

    /// Marks the transaction first, so that not even an exception can let it get a second decision.
    private void appendDecision(long halfPosition, MessageDraft decision, int bytes, AppendListener waiter) {
        pending.decided(halfPosition);
        append(decision, bytes, waiter);
    }

    private void append(MessageDraft draft, int bytes, AppendListener waiter) {
        writer.append(new QueueKey(draft.topic(), draft.queueId()), List.of(draft), bytes, waiter);
    }
}
