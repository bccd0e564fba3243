// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.record.CorruptRecordException;
import java.lang.foreign.MemorySegment;

/// Records below the log's start that are still kept, because their topics have a longer retention than the log.
///
/// Owned by the log's lane.
public interface OlderRecords {
    /// The implementation for a log that retains no records below its start.
    OlderRecords NONE = new OlderRecords() {
        @Override
        public boolean holds(long position) {
            return false;
        }

        @Override
        public MemorySegment record(long position) throws CorruptRecordException {
            throw new CorruptRecordException(position, "the log begins after it");
        }
    };

    /// Returns true if the record that contains `position` is retained outside the commit log.
    boolean holds(long position);

    /// Reads and verifies the whole record that contains `position`.
    MemorySegment record(long position) throws CorruptRecordException;
}
