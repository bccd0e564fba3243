// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.Meter;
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
import java.util.List;

/// Reads the messages of a queue for pops, within a step's budget. Owned by the shard's lane.
///
/// Reading stops at a message that is corrupt or still in the archive. The messages after it must wait too, or it would
/// never be popped.
final class PopReader {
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

    PopReader(ConsumeQueues queues, Log log, Meter meter) {
        this.queues = queues;
        this.log = log;
        this.meter = meter;
    }

    /// Visits the messages in `[from, end)`, and returns the offset at which reading stopped. The first message is
    /// visited even if the work limit, `budget`, has already been reached.
    long read(QueueKey queue, long from, long end, StepBudget budget, Visitor visitor) {
        var scan = new Scan(from, budget, visitor);
        while (scan.at < end && scan.mayContinue()) {
            var entries = entries(queue, scan.at, (int) Math.min(end - scan.at, Delivery.MAX));
            // No entries: they are corrupt, or a new leader does not know yet that they are committed.
            if (entries.isEmpty() || !scan.visitAll(entries)) break;
        }
        return scan.at;
    }

    private List<QueueEntry> entries(QueueKey queue, long from, int count) {
        try {
            return queues.get(queue, from, count);
        } catch (IOException e) {
            throw new UncheckedIOException("consume queue " + queue + " at " + from, e);
        }
    }

    /// The state of one `read` call. Its methods return false to stop reading.
    private final class Scan {
        private final long from;
        private final StepBudget budget;
        private final Visitor visitor;
        private long at;

        Scan(long from, StepBudget budget, Visitor visitor) {
            this.from = from;
            this.budget = budget;
            this.visitor = visitor;
            at = from;
        }

        boolean mayContinue() {
            return at == from || !budget.isSpent();
        }

        boolean visitAll(List<QueueEntry> entries) {
            for (int first = 0; first < entries.size(); ) {
                int end = first + 1;
                while (end < entries.size()
                        && entries.get(end).record() == entries.get(first).record()) end++;
                if (!visitRecord(entries.subList(first, end))) return false;
                first = end;
            }
            return true;
        }

        /// Visits the messages that share one record. The record is verified once, and only if one of them is
        /// wanted.
        private boolean visitRecord(List<QueueEntry> entries) {
            for (int i = 0; i < entries.size(); i++) {
                if (!mayContinue()) return false;
                var entry = entries.get(i);
                if (visitor.wants(at, entry))
                    return visitor.hasRoom(entry) && readRecord(entries.subList(i, entries.size()));
                pass();
            }
            return true;
        }

        private boolean readRecord(List<QueueEntry> entries) {
            var first = entries.getFirst();
            int length = (int) (entries.getLast().position() + entries.getLast().size() - first.position());
            try (var view = log.read(first.record(), first.position(), length)) {
                boolean isComplete = visitMessages(entries, view.bytes());
                budget.spendBytes(verifiedBytes(entries));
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
        private long verifiedBytes(List<QueueEntry> entries) {
            var first = entries.getFirst();
            boolean isBatch = entries.size() > 1 || first.position() - first.record() > RecordLayout.HEADER_BYTES;
            if (!isBatch) return first.size();
            try (var header = log.peek(first.record(), RecordLayout.HEADER_BYTES)) {
                boolean isReadable = header.bytes().byteSize() >= RecordLayout.HEADER_BYTES;
                return isReadable ? RecordLayout.length(header.bytes(), 0) : StepBudget.BYTES.standard();
            }
        }
    }
}
