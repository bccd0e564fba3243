// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.pull.ColdBatch;
import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Meter;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.ShardContext;
import io.trijet.shard.state.Delivery;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Reads the messages of a queue for pops, within a step's budget. Owned by the shard's lane.
///
/// Reading stops at a message that is cold, corrupt or still in the archive. The messages after it must wait too, or it
/// would never be popped. A cold message is reported to the search, and loaded together with the next wanted ones.
final class PopReader {
    /// The number of entries among which the wanted messages of a load are chosen.
    private static final Tunable LOOK_AHEAD = new Tunable("PopReader.LOOK_AHEAD", 512, 1);
    /// The cost of finding that a read is cold, as an equivalent number of examined items.
    private static final int COLD_READ_ITEMS = 4;

    /// Chooses and receives messages, in the order of their offsets.
    interface Visitor {
        /// Returns true if the message should be read.
        boolean wants(long queueOffset, QueueEntry entry);

        /// Returns false to stop reading before this message.
        boolean hasRoom(QueueEntry entry);

        /// Receives a message, whose bytes are valid only during the call.
        void accept(long queueOffset, MemorySegment message);
    }

    private final ConsumeQueues queues;
    private final Log log;
    private final Meter meter;
    private final Tuning tuning;
    private final PopLoads loads;

    PopReader(ShardContext context, ConsumeQueues queues, Log log, PopLoads loads) {
        this.queues = queues;
        this.log = log;
        this.loads = loads;
        meter = context.meter();
        tuning = context.tuning();
    }

    /// Visits the messages in `[from, end)`, and returns the offset at which reading stopped. The first message is
    /// visited even if the step's budget is already spent.
    long read(QueueKey queue, long from, long end, PopSource.Step step, Visitor visitor) {
        var scan = new Scan(queue, from, end, step, visitor);
        if (from < end && loads.isLoading(step.pop(), queue, from))
            step.search().metCold();
        else scan.run();
        return scan.at;
    }

    private List<QueueEntry> entries(QueueKey queue, long from, int count) throws ColdReadException {
        try {
            return queues.getCached(queue, from, count);
        } catch (IOException e) {
            throw unreadable(queue, from, e);
        }
    }

    private static UncheckedIOException unreadable(QueueKey queue, long from, IOException why) {
        return new UncheckedIOException("consume queue " + queue + " at " + from, why);
    }

    /// The state of one `read` call. Its methods return false to stop reading.
    private final class Scan {
        private final QueueKey queue;
        private final long from;
        private final long end;
        private final PopSearch search;
        private final StepBudget budget;
        private final Visitor visitor;
        private long at;

        Scan(QueueKey queue, long from, long end, PopSource.Step step, Visitor visitor) {
            this.queue = queue;
            this.from = from;
            this.end = end;
            this.visitor = visitor;
            search = step.search();
            budget = step.budget();
            at = from;
        }

        void run() {
            var cold = ColdBatch.ofIndex(this::visitQueue, tuning);
            if (cold.isPresent() && stopAtCold()) load(List.of(at), cold.get());
        }

        private void visitQueue() throws ColdReadException {
            while (at < end && mayContinue()) {
                var entries = nextEntries(Delivery.MAX);
                // No entries: they are corrupt, or a new leader does not know yet that they are committed.
                if (entries.isEmpty() || !visitAll(entries)) return;
            }
        }

        private List<QueueEntry> nextEntries(int maxCount) throws ColdReadException {
            return entries(queue, at, (int) Math.min(end - at, maxCount));
        }

        private boolean mayContinue() {
            return at == from || !budget.isSpent();
        }

        private boolean visitAll(List<QueueEntry> entries) {
            long firstOffset = at;
            var offsets = new ArrayList<Long>();
            Supplier<List<QueueEntry>> toLoad = () -> stopAtCold()
                    ? wanted(lookAhead(entries.subList((int) (at - firstOffset), entries.size())), offsets)
                    : List.of();
            var cold = ColdBatch.ofMessages(() -> visitRecords(entries), toLoad, log, tuning);
            if (cold.isPresent()) load(offsets, cold.get());
            return at == firstOffset + entries.size();
        }

        private void visitRecords(List<QueueEntry> entries) throws ColdReadException {
            for (int first = 0; first < entries.size(); ) {
                int next = first + 1;
                while (next < entries.size()
                        && entries.get(next).record() == entries.get(first).record()) next++;
                if (!visitRecord(entries.subList(first, next))) return;
                first = next;
            }
        }

        /// Reports a cold read to the search, and returns true if this pop may start its load.
        private boolean stopAtCold() {
            search.metCold();
            budget.spendItems(COLD_READ_ITEMS);
            return loads.mayStart(search.pop(), queue, at);
        }

        /// Extends the `known` next entries if the index is cached, so that a selective filter loads in
        /// parallel too.
        private List<QueueEntry> lookAhead(List<QueueEntry> known) {
            var more = new ArrayList<QueueEntry>();
            int count = (int) Math.min(end - at, tuning.get(LOOK_AHEAD));
            try {
                CachedReads.runsIfCached(() -> queues.addEntries(queue, at, count, more));
            } catch (IOException e) {
                throw unreadable(queue, at, e);
            }
            return more.size() > known.size() ? more : known;
        }

        /// Returns the next entries that the visitor wants, as many as one load covers, and adds their offsets.
        private List<QueueEntry> wanted(List<QueueEntry> entries, List<Long> offsets) {
            var wanted = new ArrayList<QueueEntry>();
            for (int i = 0; i < entries.size() && wanted.size() < tuning.get(ColdBatch.MAX_RECORDS); i++) {
                if (!visitor.wants(at + i, entries.get(i))) continue;
                offsets.add(at + i);
                wanted.add(entries.get(i));
            }
            budget.spendItems(COLD_READ_ITEMS * (wanted.size() - 1));
            return wanted;
        }

        private void load(List<Long> offsets, ColdBatch batch) {
            loads.start(search.pop().key(), queue, offsets, batch).ifPresent(search::loadRejected);
        }

        /// Visits the messages that share one record. The record is verified once, and only if one of them is
        /// wanted.
        private boolean visitRecord(List<QueueEntry> entries) throws ColdReadException {
            for (int i = 0; i < entries.size(); i++) {
                if (!mayContinue()) return false;
                var entry = entries.get(i);
                if (visitor.wants(at, entry))
                    return visitor.hasRoom(entry) && readRecord(entries.subList(i, entries.size()));
                pass();
            }
            return true;
        }

        private boolean readRecord(List<QueueEntry> entries) throws ColdReadException {
            var first = entries.getFirst();
            int length = (int) (entries.getLast().position() + entries.getLast().size() - first.position());
            try (var view = CachedReads.attempt(() -> log.read(first.record(), first.position(), length))) {
                long verifiedBytes = verifiedBytes(entries);
                boolean isComplete = visitMessages(entries, view.bytes());
                budget.spendBytes(verifiedBytes);
                return isComplete;
            } catch (ArchivedRecordException _) {
                return false; // It is being fetched, or the log reports why it cannot be.
            } catch (CorruptRecordException _) {
                meter.add(BrokerMetric.DAMAGED_READS, 1); // The log has reported the position.
                return false;
            }
        }

        private boolean visitMessages(List<QueueEntry> entries, MemorySegment bytes) {
            for (var entry : entries) {
                if (!mayContinue()) return false;
                if (visitor.wants(at, entry)) {
                    if (!visitor.hasRoom(entry)) return false;
                    visitor.accept(
                            at,
                            bytes.asSlice(entry.position() - entries.getFirst().position(), entry.size()));
                }
                pass();
            }
            return true;
        }

        private void pass() {
            budget.spendItems(1);
            at++;
        }

        /// Returns the number of bytes that are checksummed when these entries are read. Reading part of a
        /// batch checksums its whole record.
        private long verifiedBytes(List<QueueEntry> entries) throws ColdReadException {
            var first = entries.getFirst();
            boolean isBatch = entries.size() > 1 || first.position() - first.record() > RecordLayout.HEADER_BYTES;
            // A redelivery may end with the first message of a batch.
            boolean mayBeginBatch = at + 1 == end && end < queues.maxOffset(queue);
            if (!isBatch && !mayBeginBatch) return first.size();
            try (var header = CachedReads.attempt(() -> log.peek(first.record(), RecordLayout.HEADER_BYTES))) {
                boolean isReadable = header.bytes().byteSize() >= RecordLayout.HEADER_BYTES;
                return isReadable ? RecordLayout.length(header.bytes(), 0) : StepBudget.BYTES.standard();
            }
        }
    }
}
