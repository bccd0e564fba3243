// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.shard.request.RequestSteps;
import io.trijet.storage.Log;
import io.trijet.storage.LogPoint;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.function.Consumer;

/// A piece of a shard's log for a backup: complete, contiguous records, starting at `from`. All are committed, so they
/// are immutable and identical on every replica.
///
/// `start` is the point that precedes the log's first record. If there are no records, either nothing from `from` on is
/// committed (`from` is `safeEnd`), retention has deleted it (`from` is below `start`), or it is corrupt on this
/// replica. `termBefore` is the term of the record that ends at `from`, if the log has that record.
public record BackupPiece(LogPoint start, long safeEnd, long from, long termBefore, MemorySegment records) {
    /// The approximate size of one chunk of the log, which holds at least one record.
    private static final Tunable PIECE_BYTES = new Tunable("BackupPiece.PIECE_BYTES", 1 << 20, 4096);

    /// The number of bytes to read before yielding the lane.
    private static final Tunable STEP_BYTES = new Tunable("BackupPiece.STEP_BYTES", 1 << 17, 64);

    /// Reads a chunk of the log starting at the record boundary `from`. Runs on the shard's lane in small steps.
    public static void read(
            Log log, RequestSteps steps, Tuning tuning, long safeEnd, long from, Consumer<BackupPiece> whenRead) {
        var reader = new Reader(log, steps, tuning, safeEnd, from, whenRead);
        steps.readAhead(ReadPriority.BACKGROUND, PIECE_BYTES)
                .retaining(reader.found::size)
                .run(reader::step);
    }

    private static final class Reader {
        private final Log log;
        private final RequestSteps steps;
        private final Tuning tuning;
        private final long safeEnd;
        private final long from;
        private final Consumer<BackupPiece> whenRead;
        private final ByteArrayOutputStream found = new ByteArrayOutputStream();

        Reader(Log log, RequestSteps steps, Tuning tuning, long safeEnd, long from, Consumer<BackupPiece> whenRead) {
            this.log = log;
            this.steps = steps;
            this.tuning = tuning;
            this.safeEnd = safeEnd;
            this.from = from;
            this.whenRead = whenRead;
        }

        void step() throws IOException, ColdReadException {
            long next = from + found.size();
            boolean isThere = next >= log.startPosition() && next < Math.min(safeEnd, log.writtenEnd());
            if (isThere && found.size() < tuning.get(PIECE_BYTES) && read(next)) steps.yieldThen(this::step);
            else complete(CachedReads.attempt(() -> log.pointAt(log.startPosition())));
        }

        private void complete(LogPoint start) {
            whenRead.accept(new BackupPiece(
                    start, safeEnd, from, termBefore(start), MemorySegment.ofArray(found.toByteArray())));
        }

        /// Reads the next records. At a corrupt record, reports it to the log and returns false; another
        /// replica can supply it.
        private boolean read(long next) throws ColdReadException {
            int maxBytes = (int) Math.min(tuning.get(STEP_BYTES), safeEnd - next);
            try (var view = CachedReads.attempt(() -> log.view(next, maxBytes))) {
                var records = RecordReader.verifying(view.bytes(), next);
                while (records.next())
                    found.writeBytes(view.bytes()
                            .asSlice(records.position() - next, records.size())
                            .toArray(ValueLayout.JAVA_BYTE));
                return true;
            } catch (CorruptRecordException e) {
                log.suspect(e.position());
                return false;
            }
        }

        private long termBefore(LogPoint start) {
            long term = start.term();
            for (var next : log.terms()) if (next.position() < from) term = next.term();
            return term;
        }
    }
}
