// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import static io.trijet.storage.kept.KeptFile.LONG;
import static io.trijet.storage.kept.KeptFile.PLACE_BYTES;

import io.trijet.environment.Disk;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.StorageConfig;
import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the records, keys and index entries of one kept file, whose layout `KeptFile` describes.
///
/// The first read opens the file. Every read is safe to abort (`CachedReads`). Owned by the code that created it.
final class KeptReader {
    private static final Logger LOG = LoggerFactory.getLogger(KeptReader.class);

    /// The number of entries that are read and cached together from the file's index of record locations.
    private static final Tunable BLOCK_PLACES = new Tunable("KeptReader.BLOCK_PLACES", 256, 1);

    private final Disk disk;
    private final String name;
    private final KeptShape shape;

    private final Tuning tuning;
    /// The number of bytes omitted from the local file: the size of the records if they are archived, and otherwise
    /// 0.
    private final long absentBytes;

    /// The file handle; null while the file is closed.
    private @Nullable DiskFile open;
    /// The most recently read block of record locations. `blockFirst` is the index of its first record.
    private MemorySegment block = MemorySegment.ofArray(new byte[0]);

    private long blockFirst;

    KeptReader(Disk disk, String name, KeptShape shape, boolean isArchived, Tuning tuning) {
        this.disk = disk;
        this.name = name;
        this.shape = shape;
        this.tuning = tuning;
        absentBytes = isArchived ? shape.dataBytes() : 0;
    }

    /// Returns a reader for a file of a backup, or empty if its header cannot be read.
    static Optional<KeptReader> open(Disk disk, String name) throws IOException {
        return KeptHeader.read(disk, name).map(header -> header.reader(disk, name));
    }

    static MemorySegment read(DiskFile file, long position, long bytes) throws IOException {
        var target = MemorySegment.ofArray(new byte[Math.toIntExact(bytes)]);
        file.read(position, target);
        return target;
    }

    String name() {
        return name;
    }

    /// Returns the sequence number in the file's name. Newer files have higher numbers.
    long sequence() {
        return Long.parseLong(name);
    }

    long from() {
        return shape.from();
    }

    long to() {
        return shape.to();
    }

    /// Returns the size of the local file, which excludes archived records.
    long bytes() {
        return shape.fileBytes() - absentBytes;
    }

    /// Returns true if the file's records are only in the archive.
    boolean isArchived() {
        return absentBytes > 0;
    }

    KeptShape shape() {
        return shape;
    }

    long dataBytes() {
        return shape.dataBytes();
    }

    KeptTable table() throws IOException {
        return KeptTable.read(file(), shape, absentBytes)
                .orElseThrow(() -> new IOException("both copies of the queue table in kept/" + name + " are damaged"));
    }

    private DiskFile file() throws IOException {
        var known = open;
        if (known != null) return known;
        var opened = disk.open(name);
        open = opened;
        return opened;
    }

    /// Closes the file until it is needed again.
    void closeFile() {
        var known = open;
        open = null;
        block = MemorySegment.ofArray(new byte[0]);
        try {
            if (known != null) known.close();
        } catch (IOException e) {
            LOG.warn("closing a file of kept messages failed why={}", e.toString());
        }
    }

    /// Reads raw bytes of the local file, without verifying them.
    void read(long offset, MemorySegment target) throws IOException {
        file().read(offset, target);
    }

    /// Throws if the file is missing or its size differs from the size in its header, in which case the next
    /// startup could not open it.
    void checkSize() throws IOException {
        long size = file().size();
        if (!disk.exists(name)) throw new IOException("it does not exist");
        if (size != bytes()) throw new IOException("it has " + size + " bytes instead of " + bytes());
    }

    private MemorySegment index(long offset, long bytes) throws IOException {
        return read(file(), offset - absentBytes, bytes);
    }

    /// Returns the position of the last record; -1 if there is none.
    long lastRecord() throws IOException {
        return shape.places() == 0 ? -1 : place(shape.places() - 1, 0);
    }

    /// Reads and verifies the record that contains `position`, from `archive` if the file's records are archived.
    MemorySegment record(long position, ArchivedRecords archive) throws CorruptRecordException {
        try {
            long place = placeOf(position);
            if (place >= 0) {
                long at = place(place, Long.BYTES);
                long end = place + 1 < shape.places() ? place(place + 1, Long.BYTES) : shape.dataBytes();
                long record = place(place, 0);
                if (at < 0 || end <= at || end > shape.dataBytes() || end - at > StorageConfig.MAX_RECORD_BYTES)
                    throw new CorruptRecordException(position, "its location in kept/" + name + " is damaged");
                if (position < record + end - at) {
                    if (isArchived()) return archive.record(shape, new ArchivedRecords.Place(record, at, end - at));
                    var bytes = read(file(), KeptShape.BYTES + at, end - at);
                    var reader = RecordReader.verifying(bytes, record);
                    if (!reader.next() || reader.size() != end - at)
                        throw new CorruptRecordException(position, "its location in kept/" + name + " is damaged");
                    return bytes;
                }
            }
        } catch (CorruptRecordException e) {
            throw e;
        } catch (IOException e) {
            throw new CorruptRecordException(position, "kept/" + name + " cannot be read: " + e);
        }
        throw new CorruptRecordException(position, "it is not among the kept records");
    }

    /// Returns true if a record of this file may contain `position`.
    ///
    /// The index of record locations has no checksum, so a miss could be due to corruption. Unless the records are
    /// archived, a miss is therefore verified against the headers of the two neighbouring records. On a mismatch
    /// this method returns true, so that the caller's read reports the damage.
    boolean mayHold(long position) {
        try {
            long place = placeOf(position);
            if (place >= 0 && position - place(place, 0) < span(place)) return true;
            return !isArchived() && !(isConfirmed(place) && isConfirmed(place + 1));
        } catch (IOException _) {
            return true;
        }
    }

    /// Returns the size of the records that start below `position`. The result is not verified.
    long bytesBelow(long position) throws IOException {
        long next = placeOf(position - 1) + 1;
        return next < shape.places() ? place(next, Long.BYTES) : shape.dataBytes();
    }

    /// Returns the size of the record with this index, computed from the stored locations.
    private long span(long number) throws IOException {
        long end = number + 1 < shape.places() ? place(number + 1, Long.BYTES) : shape.dataBytes();
        return end - place(number, Long.BYTES);
    }

    /// Returns true if the header of the record with this index matches its stored location, or if there is no such
    /// record.
    private boolean isConfirmed(long number) throws IOException {
        if (number < 0 || number >= shape.places()) return true;
        long at = place(number, Long.BYTES);
        if (at < 0 || at > shape.dataBytes() - RecordLayout.HEADER_BYTES) return false;
        var header = read(file(), KeptShape.BYTES + at, RecordLayout.HEADER_BYTES);
        return RecordLayout.position(header, 0) == place(number, 0)
                && RecordLayout.aligned(RecordLayout.length(header, 0)) == span(number);
    }

    /// Returns the index of the last record that starts at or before `position`, or -1 if there is none.
    private long placeOf(long position) throws IOException {
        boolean isInBlock = block.byteSize() > 0
                && block.get(LONG, 0) <= position
                && (position <= block.get(LONG, block.byteSize() - PLACE_BYTES)
                        || blockFirst + block.byteSize() / PLACE_BYTES == shape.places());
        if (!isInBlock) load(blockOf(position));
        long low = -1;
        long high = block.byteSize() / PLACE_BYTES - 1;
        while (low < high) {
            long middle = (low + high + 1) >> 1;
            if (block.get(LONG, middle * PLACE_BYTES) <= position) low = middle;
            else high = middle - 1;
        }
        return low < 0 ? -1 : blockFirst + low;
    }

    private long blockOf(long position) throws IOException {
        int blockPlaces = tuning.get(BLOCK_PLACES);
        long low = 0;
        long high = Math.max(0, (shape.places() - 1) / blockPlaces);
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            long first = index(shape.placesAt() + middle * blockPlaces * PLACE_BYTES, Long.BYTES)
                    .get(LONG, 0);
            if (first <= position) low = middle;
            else high = middle - 1;
        }
        return low;
    }

    private void load(long number) throws IOException {
        int blockPlaces = tuning.get(BLOCK_PLACES);
        long first = number * blockPlaces;
        long count = Math.min(blockPlaces, shape.places() - first);
        block = index(shape.placesAt() + first * PLACE_BYTES, count * PLACE_BYTES);
        blockFirst = first;
    }

    /// Returns one field of a record's stored location: the log position (`field` 0) or the data offset (`field`
    /// 8).
    private long place(long number, int field) throws IOException {
        boolean isInBlock = number >= blockFirst && number < blockFirst + block.byteSize() / PLACE_BYTES;
        if (isInBlock) return block.get(LONG, (number - blockFirst) * PLACE_BYTES + field);
        return index(shape.placesAt() + number * PLACE_BYTES + field, Long.BYTES)
                .get(LONG, 0);
    }

    /// Returns the positions of up to `max` records in `[from, below)` that may have a key with this hash, newest
    /// first.
    List<Long> recordsWithKey(long hash, long from, long below, int max) throws IOException {
        var found = new ArrayList<Long>();
        if (!shape.hasKeys()) return found;
        int end = (int) placeOf(below - 1) + 1;
        var keys = new KeptKeys(this::index, shape.keysAt(), shape.keys());
        for (int place : keys.places(hash, end, max)) {
            long record = place(place, 0);
            if (!isArchived() && !isConfirmed(place)) throw new IOException("place " + place + " is damaged");
            if (record >= from) found.add(record);
        }
        return found;
    }

    /// Adds `count` entries of a queue to `found`, starting with the entry at index `first`, whose offset is
    /// `queueOffset`.
    void entries(long first, long queueOffset, int count, List<QueueEntry> found) throws IOException {
        MemorySegment entries;
        try {
            entries = index(shape.entriesAt() + first * EntryLayout.BYTES, (long) count * EntryLayout.BYTES);
        } catch (IOException e) {
            throw new CorruptRecordException(shape.from(), "the index in kept/" + name + " cannot be read: " + e);
        }
        for (int i = 0; i < count; i++) {
            if (!EntryLayout.isSound(entries, i, queueOffset + i))
                throw new CorruptRecordException(
                        shape.from(), "the index in kept/" + name + " is damaged at queue offset " + (queueOffset + i));
            found.add(EntryLayout.read(entries, i));
        }
    }
}
