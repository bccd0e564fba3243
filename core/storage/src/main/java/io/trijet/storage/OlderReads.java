// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.Log.LogView;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Serves reads below the log's start from kept records, as ordinary `LogView`s. Owned by the log's lane.
final class OlderReads {
    private static final LogView NOTHING = new Copied(MemorySegment.ofArray(new byte[0]));

    private OlderRecords records = OlderRecords.NONE;

    /// A view of heap bytes, for which closing does nothing.
    private record Copied(MemorySegment bytes) implements LogView {
        @Override
        public void close() {}
    }

    void from(OlderRecords source) {
        records = source;
    }

    boolean holds(long position) {
        return records.holds(position);
    }

    /// Returns a view of the single record that starts at `position`.
    LogView record(long position) throws CorruptRecordException {
        return new Copied(recordAt(position));
    }

    LogView read(long record, long position, int length) throws CorruptRecordException {
        var bytes = recordAt(record);
        long at = position - record;
        boolean isInside =
                at >= RecordLayout.HEADER_BYTES && length >= 0 && at + length <= RecordLayout.length(bytes, 0);
        if (!isInside)
            throw new IllegalArgumentException(
                    "bytes " + position + " + " + length + " are not in the payload of the kept record at " + record);
        var part = bytes.asSlice(at, length);
        // A slice keeps its whole record on the heap, and a response can have many slices of large batches.
        boolean isSmallPart = length < bytes.byteSize() / 2;
        return new Copied(isSmallPart ? MemorySegment.ofArray(part.toArray(ValueLayout.JAVA_BYTE)) : part);
    }

    private MemorySegment recordAt(long position) throws CorruptRecordException {
        var bytes = records.record(position);
        if (RecordLayout.position(bytes, 0) != position)
            throw new CorruptRecordException(position, "no kept record begins there");
        return bytes;
    }

    /// Returns up to `maxBytes` from `position` to the end of its record, or an empty view if the record cannot be
    /// read.
    LogView peek(long position, int maxBytes) {
        try {
            var bytes = records.record(position);
            long at = position - RecordLayout.position(bytes, 0);
            return new Copied(bytes.asSlice(at, Math.min(maxBytes, bytes.byteSize() - at)));
        } catch (CorruptRecordException _) {
            return NOTHING;
        }
    }
}
