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
        public MemorySegment record(KeptFile file, Place place) throws CorruptRecordException {
            throw new ArchivedRecordException(place.record(), "it is in the archive", false);
        }

        @Override
        public boolean isListed(KeptFile file) {
            return true;
        }

        @Override
        public OptionalInt indexChecksum(KeptFile file) {
            return OptionalInt.empty();
        }
    };

    /// The location of a record: its log position, its offset within its file's record data, and its size.
    record Place(long record, long offset, long bytes) {}

    /// Returns the whole record, verified. Never waits for the archive, but throws `ArchivedRecordException`
    /// instead.
    MemorySegment record(KeptFile file, Place place) throws CorruptRecordException;

    /// Returns true if the file may still be listed as archived. Its index must then be retained, even if none of
    /// its messages is served, until the leader removes it from the list.
    boolean isListed(KeptFile file);

    /// Returns the checksum of the file's index, as it was logged with its object; empty if no object is known.
    OptionalInt indexChecksum(KeptFile file);
}
