// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.KeyHash;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueTable;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Writes a new kept file. Its index is in memory until `end`, so its size must be bounded.
///
/// The file is valid once it has been fsynced and has its final name. Owned by the shard's lane.
final class KeptDraft {
    /// The file's temporary name. An existing file of this name was left by a failed attempt.
    static final String NAME = "writing";

    private static final Tunable PIECE_BYTES = new Tunable("KeptDraft.PIECE_BYTES", 1 << 18, 256);

    private final long from;
    private final DiskFile file;
    private final CRC32C checksum = new CRC32C();
    private final MemorySegment piece;
    private final KeyReader reader;
    private final KeptKeysDraft keys = new KeptKeysDraft();
    private final GrowingBytes places = new GrowingBytes();
    private final int pieceBytes;
    private int placeCount;
    private final SortedMap<QueueKey, QueueRows> queues = new TreeMap<>();
    private int filled;
    private long written = KeptShape.BYTES;
    private long dataBytes;
    private int entries;

    /// Entries of one queue.
    private static final class QueueRows {
        final GrowingBytes rows = new GrowingBytes();
        long firstOffset;
        int count;
        int bytes;
    }

    /// Starts a file whose range of the log begins at `from`.
    KeptDraft(Disk disk, long from, KeyReader reader, Tuning tuning) throws IOException {
        pieceBytes = tuning.get(PIECE_BYTES);
        this.from = from;
        this.reader = reader;
        disk.delete(NAME);
        file = disk.create(NAME, 0);
        piece = MemorySegment.ofArray(new byte[pieceBytes]);
    }

    long dataBytes() {
        return dataBytes;
    }

    long entries() {
        return entries;
    }

    int keys() {
        return keys.count();
    }

    /// Appends a whole, verified record. Records must be added in log order.
    void record(long position, MemorySegment bytes) throws IOException {
        int number = placeCount++;
        var record = RecordReader.trusting(bytes, position);
        if (record.next())
            reader.read(record.payload(), record.payloadPosition(), (key, _, _) -> keys.add(KeyHash.of(key), number));
        var place = places.next(KeptFile.PLACE_BYTES);
        place.set(KeptFile.LONG, 0, position);
        place.set(KeptFile.LONG, Long.BYTES, dataBytes);
        write(bytes);
        dataBytes += bytes.byteSize();
    }

    /// Adds the index entry of a message in the most recently added record.
    void message(QueueKey queue, long queueOffset, QueueEntry entry) {
        var known = queues.computeIfAbsent(queue, _ -> new QueueRows());
        // A gap in the offsets means that the queue was deleted and recreated, so its earlier messages can no
        // longer be requested.
        boolean isNew = known.count == 0 || known.firstOffset + known.count != queueOffset;
        if (isNew) {
            entries -= known.count;
            known.rows.clear();
            known.firstOffset = queueOffset;
            known.count = 0;
            known.bytes = 0;
        }
        EntryLayout.write(known.rows.next(EntryLayout.BYTES), 0, entry, queueOffset);
        known.count++;
        known.bytes += entry.size();
        entries++;
    }

    private void write(MemorySegment bytes) throws IOException {
        for (long at = 0; at < bytes.byteSize(); ) {
            long size = Math.min(pieceBytes - filled, bytes.byteSize() - at);
            MemorySegment.copy(bytes, at, piece, filled, size);
            filled += (int) size;
            at += size;
            if (filled == pieceBytes) flush();
        }
    }

    private void flush() throws IOException {
        var bytes = piece.asSlice(0, filled);
        checksum.update(bytes.asByteBuffer());
        file.write(written, bytes);
        written += filled;
        filled = 0;
    }

    /// Writes the next part of the key index. All records must have been added. Returns false once the key index is
    /// complete and `end` may be called.
    boolean writeKeys() throws IOException {
        var next = keys.next();
        write(next);
        return next.byteSize() > 0;
    }

    /// Writes the rest of the index, and sets `to` as the end of the file's range. The caller must then fsync and
    /// rename the file.
    DiskFile end(long to) throws IOException {
        write(keys.blocks());
        write(places.bytes());
        var lines = new ArrayList<QueueTable.Line>();
        long firstEntry = 0;
        for (var queue : queues.entrySet()) {
            var rows = queue.getValue();
            write(rows.rows.bytes());
            lines.add(new QueueTable.Line(queue.getKey(), rows.firstOffset, firstEntry, rows.count, rows.bytes));
            firstEntry += rows.count;
        }
        var table = QueueTable.write(lines);
        write(table);
        write(table);
        flush();
        var shape = new KeptShape(
                from,
                to,
                dataBytes,
                keys.count(),
                placeCount,
                entries,
                (int) table.byteSize(),
                KeptFile.checksum(table),
                (int) checksum.getValue());
        file.write(written, shape.encode());
        file.write(0, shape.encode());
        return file;
    }

    /// Closes the unfinished file, which the caller then deletes.
    void abort() throws IOException {
        file.close();
    }
}
