// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import java.lang.foreign.MemorySegment;
import java.util.OptionalInt;

/// The records of kept files of which only the index is stored locally. Owned by the shard's lane.
interface ArchivedRecords {
    /// For files that are only moved.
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

    /// A record at this position of the log, and where its bytes are among those of its file.
    record Place(long record, long offset, long bytes) {}

    /// The whole record, checked. Never waits for the archive: see `ArchivedRecordException`.
    MemorySegment record(KeptFile file, Place place) throws CorruptRecordException;

    /// True if the file's index has to stay although nothing in it is served: the leader first says that the archive
    /// need not have it.
    boolean isListed(KeptFile file);

    /// The checksum of the file's index, as it was logged with its object; empty if no object is known.
    OptionalInt indexChecksum(KeptFile file);
}
