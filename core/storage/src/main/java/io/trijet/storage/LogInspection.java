// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Disk;
import io.trijet.environment.Tuning;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads and checks a stopped node's log files for an operator. Changes nothing.
public final class LogInspection {
    /// The metadata of one record. `isDurable` is true if the record is below the stored position up to which the
    /// log is known to be fsynced.
    public record Entry(long position, long bytes, RecordKind kind, long term, int checksum, boolean isDurable) {}

    /// A truncated tail saved in `diverged/`, of length `bytes` and starting at `from`. `isWhole` is false if the
    /// node crashed while saving it, in which case the truncation did not happen.
    public record Kept(String file, LogPoint from, long bytes, long wallMillis, boolean isWhole) {}

    /// A corrupt record that a torn write does not explain.
    public record Fault(String file, long position, String why) {}

    /// Result of checking every record. `records` counts by kind. Records between `mark` (the stored fsync
    /// position) and `end` are complete but perhaps not durable; the next startup keeps them. `damage` is empty if
    /// the log is intact or has only a torn tail.
    public record Report(
            LogPoint start,
            LogPoint mark,
            LogPoint end,
            Map<RecordKind, Long> records,
            List<TermStart> terms,
            Optional<Fault> damage) {
        public boolean isSound() {
            return damage.isEmpty();
        }
    }

    /// Callback for each record, in log order.
    public interface Visitor {
        /// Visits one record. `payload` may be read only during the call.
        void record(Entry entry, Payload payload) throws IOException;
    }

    /// Reads a record's payload.
    public interface Payload {
        MemorySegment bytes() throws IOException;
    }

    private LogInspection() {}

    /// Verifies the records in order and passes each to the visitor, stopping at the first invalid one.
    public static Report walk(Disk shard, long segmentBytes, Visitor visitor) throws IOException {
        // The files of an unfinished reset belong to the old log. The next startup deletes them.
        var reset = new RecoveryNotes(shard).reset();
        if (reset.isPresent())
            return new Report(reset.get(), reset.get(), reset.get(), Map.of(), List.of(), Optional.empty());
        var start = LogHistory.baseIn(new StoredValue(shard, LogHistory.NAME));
        var mark = DurableMark.inspect(shard)
                .orElseThrow(() -> new IOException("both slots of " + DurableMark.NAME + " are damaged"));
        var counts = new EnumMap<RecordKind, Long>(RecordKind.class);
        var terms = new ArrayList<TermStart>();
        try (var files = new SegmentFiles(shard.directory("log"), segmentBytes);
                var scan = new RecordScan(files, start, Tuning.STANDARD)) {
            var fault = scan.step();
            while (fault.isEmpty()) {
                var entry = entry(scan, mark);
                counts.merge(entry.kind(), 1L, Long::sum);
                if (terms.isEmpty() || terms.getLast().term() != entry.term())
                    terms.add(new TermStart(entry.term(), entry.position()));
                visitor.record(entry, () -> payload(files, entry));
                fault = scan.step();
            }
            return new Report(
                    start,
                    mark,
                    scan.point(),
                    counts,
                    terms,
                    findFault(scan.point(), mark, fault.get().message(), files));
        }
    }

    /// Checks every record.
    public static Report verify(Disk shard, long segmentBytes) throws IOException {
        return walk(shard, segmentBytes, (_, _) -> {});
    }

    /// Lists the truncated tails in `diverged/`, ordered by position.
    public static List<Kept> diverged(Disk shard) throws IOException {
        return DivergedTails.list(shard);
    }

    /// Returns the content of a truncated tail: whole records, starting at `Kept.from`.
    public static MemorySegment divergedBytes(Disk shard, Kept kept) throws IOException {
        return DivergedTails.content(shard, kept);
    }

    private static Entry entry(RecordScan scan, LogPoint mark) {
        var point = scan.point();
        long position = scan.recordPosition();
        boolean isDurable = point.position() <= mark.position();
        return new Entry(position, point.position() - position, scan.kind(), point.term(), point.chain(), isDurable);
    }

    private static MemorySegment payload(SegmentFiles files, Entry entry) throws IOException {
        var record = MemorySegment.ofArray(new byte[(int) entry.bytes()]);
        files.read(entry.position(), record);
        return record.asSlice(RecordLayout.HEADER_BYTES, RecordLayout.length(record, 0) - RecordLayout.HEADER_BYTES);
    }

    private static Optional<Fault> findFault(LogPoint end, LogPoint mark, String why, SegmentFiles files)
            throws IOException {
        if (end.position() >= mark.position() && !isDamagedTail(end, files)) return Optional.empty();
        String file = "log/" + Segment.name(files.segmentStart(end.position()));
        return Optional.of(new Fault(file, end.position(), why));
    }

    /// Returns true if the record at `end` is corrupt rather than torn. Rereads it, because a running node may have
    /// just completed it.
    private static boolean isDamagedTail(LogPoint end, SegmentFiles files) throws IOException {
        if (new BrokenTail(files, end.position()).isTorn()) return false;
        try (var again = new RecordScan(files, end, Tuning.STANDARD)) {
            return again.step().isPresent();
        }
    }
}
