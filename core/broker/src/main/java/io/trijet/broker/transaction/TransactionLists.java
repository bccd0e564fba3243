// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.transaction;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Tunable;
import io.trijet.protocol.HeapBytes;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.TransactionRequest;
import io.trijet.protocol.TransactionRequest.Stage;
import io.trijet.protocol.body.TransactionPage;
import io.trijet.protocol.body.TransactionPage.State;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.ShardContext;
import io.trijet.shard.transaction.HalfMessages;
import io.trijet.shard.transaction.PendingTransaction;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads a shard's undecided and given-up transactions, and operators' verdicts on them. It keeps nothing in memory.
///
/// Owned by the shard's lane.
record TransactionLists(ShardContext context, Transactions.Parts parts, TransactionLog log) {
    private static final Tunable PAGE = new Tunable("TransactionLists.PAGE", 64, 1);
    private static final int PAGE_BYTES = 256 << 10;
    private static final int PARALLEL_LOADS = 32;

    /// The result of looking up a list entry by its index.
    sealed interface Lookup {
        record Present(StoredMessage message) implements Lookup {}

        /// The transaction has been decided, or has expired.
        record Absent() implements Lookup {}

        record Corrupt() implements Lookup {}

        record Archived(Response retry) implements Lookup {}
    }

    /// Returns the next page. It ends before a cold message, unless that is its first.
    Response page(TransactionRequest.ListTransactions request) throws ColdReadException {
        var stage = request.stage();
        var entries = new ArrayList<TransactionPage.Entry>();
        int corruptCount = 0;
        long bytes = 0;
        long index = firstFrom(stage, request.index());
        for (int i = 0; i < context.tuned(PAGE) && bytes < PAGE_BYTES && index < end(stage); i++) {
            var found = i == 0 ? Optional.of(readFirst(stage, index)) : readIfCached(stage, index);
            if (found.isEmpty()) break;
            switch (found.get()) {
                case Lookup.Present(var message) -> {
                    bytes += message.storedBytes();
                    var entry = entry(stage, index, message);
                    if (request.topic().stream().allMatch(entry.topic()::equals)) entries.add(entry);
                }
                case Lookup.Absent _ -> {}
                case Lookup.Corrupt _ -> corruptCount++;
                case Lookup.Archived(var retry) -> {
                    return i == 0
                            ? retry
                            : Response.ok(new TransactionPage(entries, index, false, corruptCount).encode());
                }
            }
            index = firstFrom(stage, index + 1);
        }
        return Response.ok(new TransactionPage(entries, index, index >= end(stage), corruptCount).encode());
    }

    /// Reads the first entry of a page. If it is cold, the exception covers the following ones too.
    private Lookup readFirst(Stage stage, long index) throws ColdReadException {
        return CachedReads.attemptAhead(
                () -> read(stage, index),
                () -> Stream.iterate(index, next -> next < end(stage), next -> firstFrom(stage, next + 1))
                        .limit(PARALLEL_LOADS)
                        .skip(1),
                next -> read(stage, next) instanceof Lookup.Present(var message) ? message.storedBytes() : 0);
    }

    private Optional<Lookup> readIfCached(Stage stage, long index) {
        return CachedReads.ifCached(() -> read(stage, index));
    }

    private long firstFrom(Stage stage, long index) {
        return stage == Stage.UNDECIDED
                ? parts.pending()
                        .firstFrom(index)
                        .map(PendingTransaction::position)
                        .orElse(Long.MAX_VALUE)
                : Math.max(index, parts.queues().minOffset(queueOf(stage)));
    }

    private long end(Stage stage) {
        return stage == Stage.UNDECIDED ? Long.MAX_VALUE : parts.queues().maxOffset(queueOf(stage));
    }

    private static QueueKey queueOf(Stage stage) {
        return stage == Stage.VERDICT ? HalfMessages.VERDICTS : HalfMessages.GIVEN_UP;
    }

    Lookup read(Stage stage, long index) {
        if (index >= end(stage) || firstFrom(stage, index) != index) return new Lookup.Absent();
        if (stage != Stage.UNDECIDED) return read(queueOf(stage), index);

        var half = parts.pending().firstFrom(index).flatMap(log::read);
        if (half.isEmpty()) return new Lookup.Corrupt();
        return HalfMessages.isVerdict(half.get()) ? new Lookup.Absent() : new Lookup.Present(half.get());
    }

    private Lookup read(QueueKey queue, long queueOffset) {
        try {
            var entry = parts.queues().get(queue, queueOffset);
            if (entry.isEmpty()) return new Lookup.Corrupt();
            try (var view = parts.log()
                    .read(
                            entry.get().record(),
                            entry.get().position(),
                            entry.get().size())) {
                return new Lookup.Present(MessageCodec.decode(HeapBytes.copyOf(view.bytes()), 0));
            }
        } catch (ArchivedRecordException e) {
            return new Lookup.Archived(Response.reject(ResponseCode.SYSTEM_BUSY, e.getMessage() + "; retry shortly"));
        } catch (CorruptRecordException _) {
            context.meter().add(BrokerMetric.DAMAGED_READS, 1);
            return new Lookup.Corrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("message " + queueOffset + " of queue " + queue, e);
        }
    }

    static TransactionPage.Entry entry(Stage stage, long index, StoredMessage message) {
        var state = switch (stage) {
            case UNDECIDED -> State.UNDECIDED;
            case GIVEN_UP -> State.GIVEN_UP;
            case VERDICT -> HalfMessages.isCommit(message.sysFlag()) ? State.COMMITTED : State.ROLLED_BACK;
        };
        long halfOffset = stage == Stage.UNDECIDED ? message.physicalOffset() : message.preparedTransactionOffset();
        return new TransactionPage.Entry(
                index,
                halfOffset,
                state,
                HalfMessages.realTopic(message),
                message.properties().get(PropertyNames.UNIQUE_KEY).orElse(Long.toString(halfOffset)),
                message.properties().get(PropertyNames.KEYS).orElse(""),
                HalfMessages.producerGroup(message),
                message.bornTimestamp());
    }
}
