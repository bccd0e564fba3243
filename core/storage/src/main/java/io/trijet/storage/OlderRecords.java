// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.storage.record.CorruptRecordException;
import java.lang.foreign.MemorySegment;

/// Records below the log's start that are still kept, because their topics have a longer retention than the log.
///
/// Owned by the log's lane.
public interface OlderRecords {
    /// For a log of which nothing is kept beyond its start.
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

    /// True if the record that has the byte at `position` is kept.
    boolean holds(long position);

    /// The whole record that has the byte at `position`, checked.
    MemorySegment record(long position) throws CorruptRecordException;
}
