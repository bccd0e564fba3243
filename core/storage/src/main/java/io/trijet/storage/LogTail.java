// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.DiskPurpose;
import io.trijet.storage.Log.LogView;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordLayout;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;

/// The end of an open log: buffers appended records in memory and writes them to the segments.
///
/// Owned by the log's lane. `failed` is notified of a failed write, after which nothing may be appended.
final class LogTail implements AutoCloseable {
    private final StorageContext context;
    private final StorageConfig config;
    private final LogFiles files;
    private final Consumer<IOException> failed;
    private final TailBuffer batch;
    private final SegmentPreallocator preallocator;
    /// The cached result of the last free space check: the position up to which the log can grow. Each write resets
    /// it to 0.
    private long measuredEnd;
    private long lastTerm;
    private long copiedConfigurations;
    private int lastChain;

    LogTail(StorageContext context, StorageConfig config, LogFiles files, Consumer<IOException> failed) {
        this.context = context;
        this.config = config;
        this.files = files;
        this.failed = failed;
        batch = new TailBuffer(config.batchBytes(), files.reads().writtenEnd());
        // Copy-on-write file systems need free space for every write, so preallocation would gain nothing.
        int fillAhead = context.disk().writesInPlace() ? config.fillAheadBytes() : 0;
        preallocator = new SegmentPreallocator(context, files.segments(), fillAhead, failed);
    }

    /// Discards the buffered records, so that the next record follows `point`.
    void beginAt(LogPoint point) {
        batch.beginAt(point.position());
        files.reads().writtenEnd(point.position());
        preallocator.restartAt(point.position());
        lastTerm = point.term();
        lastChain = point.chain();
    }

    long end() {
        return batch.end();
    }

    LogPoint lastPoint() {
        return new LogPoint(lastTerm, end(), lastChain);
    }

    /// Returns true if the record at `position` is in memory.
    boolean holds(long position) {
        return batch.holds(position);
    }

    /// Returns the checksum of the predecessor of the record at `position`. The record at `position` must be in
    /// memory.
    int previousAt(long position) {
        return batch.previousAt(position);
    }

    /// Returns an in-memory view of the written records starting at `position`, which must be in the buffer.
    LogView transientView(long position, int maxBytes) {
        long segmentEnd = files.segments().startOf(position) + config.segmentBytes();
        return batch.transientView(position, Math.min(files.reads().writtenEnd(), segmentEnd) - position, maxBytes);
    }

    long append(RecordKind kind, long term, int payloadBytes, Log.Payload payload) throws IOException {
        long size = RecordLayout.sizeOf(payloadBytes);
        if (payloadBytes < 0 || size > config.maxRecordBytes())
            throw new IllegalArgumentException(
                    "a record of " + size + " bytes exceeds the maximum record size of " + config.maxRecordBytes());
        if (term < lastTerm) throw new IllegalArgumentException("term " + term + " after term " + lastTerm);
        long room = roomInSegment();
        boolean fits = size == room || size <= room - RecordLayout.HEADER_BYTES;
        if (!fits)
            put(
                    RecordKind.PADDING,
                    term,
                    (int) (room - RecordLayout.HEADER_BYTES),
                    (target, _) -> target.fill((byte) 0));
        put(kind, term, payloadBytes, payload);
        return end();
    }

    private void put(RecordKind kind, long term, int payloadBytes, Log.Payload payload) throws IOException {
        if (!batch.hasRoom(RecordLayout.sizeOf(payloadBytes))) write();
        var history = files.history();
        if (term != lastTerm || history.terms().isEmpty()) history.note(term, end());
        lastChain = batch.append(kind, term, payloadBytes, payload, lastChain);
        lastTerm = term;
    }

    /// Returns the bytes left in the segment that contains `end`. The result is never between 1 and 31, which would
    /// be too small for a padding record.
    private long roomInSegment() {
        return config.segmentBytes() - end() % config.segmentBytes();
    }

    long copiedConfigurations() {
        return copiedConfigurations;
    }

    long appendCopy(MemorySegment records) throws IOException {
        ReplicatedBytesCheck.check(records, lastPoint(), config.segmentBytes());
        if (!batch.hasRoom(records.byteSize())) write();
        var reader = RecordReader.trusting(records, end());
        while (reader.next()) {
            files.history().note(reader.term(), reader.position());
            lastTerm = reader.term();
            lastChain = reader.crc();
            if (reader.kind() == RecordKind.CONFIGURATION) copiedConfigurations++;
        }
        batch.append(records);
        return end();
    }

    boolean hasRoom(DiskPurpose purpose, long bytes) throws IOException {
        var disk = context.disk();
        if (!purpose.usesPreallocation()) return disk.hasRoom(purpose, bytes);
        long marginBytes = purpose.leftBytes(disk) - DiskPurpose.LOG.leftBytes(disk);
        long wanted = end() + bytes + Math.max(0, marginBytes);
        if (wanted <= preallocator.frontier()) return true;
        // A record that may use the reserve has no margin for an outdated measurement.
        if (marginBytes < 0) return disk.hasRoom(purpose, bytes) || preallocator.claim(wanted);
        if (wanted <= measuredEnd) return true;
        measuredEnd = end() + disk.roomBytes(DiskPurpose.LOG);
        return wanted <= measuredEnd;
    }

    void write() throws IOException {
        if (batch.isEmpty()) return;
        long start = batch.start();
        long end = batch.end();
        assert start == files.reads().writtenEnd()
                : "writing at " + start + ", but the files end at "
                        + files.reads().writtenEnd();
        try {
            for (long at = start; at < end; ) {
                var segment = segmentAt(at);
                long bytes = Math.min(end, segment.end()) - at;
                segment.write(at, batch.padded(at, bytes, preallocator.paddingBytes(segment, at, at + bytes)));
                at += bytes;
                if (at == segment.end()) files.history().sealed(segment.start());
            }
            batch.wrote();
            measuredEnd = 0;
            files.reads().writtenEnd(end);
            context.meter().add(StorageMetric.WRITTEN_BYTES, end - start);
            preallocator.follow(end, end - start);
        } catch (IOException e) {
            failed.accept(e);
            throw e;
        }
    }

    private Segment segmentAt(long position) throws IOException {
        var segments = files.segments();
        var found = segments.at(position);
        if (found.isPresent()) return found.get();
        context.meter().add(StorageMetric.SEGMENTS_CREATED, 1);
        return segments.create(segments.startOf(position));
    }

    /// Writes all buffered records and starts an fsync.
    void persist() throws IOException {
        write();
        preallocator.fsynced(files.rounds().request(lastPoint()));
    }

    @Override
    public void close() {
        batch.close();
    }
}
