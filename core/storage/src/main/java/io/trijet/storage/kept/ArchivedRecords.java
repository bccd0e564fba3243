// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.lang.foreign.MemorySegment;
import java.util.OptionalInt;

/// The records of kept files of which only the index is stored locally. Owned by the shard's lane.
interface ArchivedRecords {
    /// The implementation without archive access, for files that are only copied or transferred.
    ArchivedRecords NONE = new ArchivedRecords() {
        @Override
        public MemorySegment record(KeptShape file, Place place) throws CorruptRecordException {
            throw new ArchivedRecordException(place.record(), "it is in the archive", false);
        }

        @Override
        public boolean isListed(KeptFile file) {
            return true;
        }

        @Override
        public OptionalInt indexChecksum(KeptShape file) {
            return OptionalInt.empty();
        }
    };

    /// The location of a record: its log position, its offset within its file's record data, and its size.
    record Place(long record, long offset, long bytes) {}

    /// Reads and verifies an archived record without blocking. Throws `ArchivedRecordException` if it has not been
    /// fetched yet or cannot be read.
    MemorySegment record(KeptShape file, Place place) throws CorruptRecordException;

    /// Returns true if the shard's replicated state lists the file as archived, or if that state is not known yet.
    /// The local index of such a file must not be deleted, even if all its messages have expired.
    boolean isListed(KeptFile file);

    /// Returns the index checksum that was recorded in the log when the file was archived; empty if no archive
    /// object is known for the file.
    OptionalInt indexChecksum(KeptShape file);
}
