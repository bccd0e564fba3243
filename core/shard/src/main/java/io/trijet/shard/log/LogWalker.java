// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.storage.Log;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;

/// Reads the records of a log in bounded steps. Records that come from a file are verified, because an index must not
/// be built from corrupt bytes. Those in the write buffer were created or verified by this process.
final class LogWalker {
    private final Log log;

    LogWalker(Log log) {
        this.log = log;
    }

    /// Callback for each record, with the reader positioned at that record.
    interface Visitor {
        /// Returns false to end the walk before this record, which the next walk visits again.
        boolean visit(RecordReader record) throws IOException;
    }

    /// Visits the records in `[from, to)`, up to `stepBytes` but at least one record, and returns the position
    /// reached. `to` must be a record boundary. Stops before a corrupt record, or throws if that is the first
    /// record. A cold read ends the walk before any record is visited.
    long walk(long from, long to, int stepBytes, Visitor visitor) throws IOException, ColdReadException {
        if (from >= to) return from;
        int bytes = (int) Math.min(stepBytes, to - from);
        try (var view = CachedReads.attempt(() -> log.transientView(from, bytes))) {
            var records = view.isBuffered()
                    ? RecordReader.trusting(view.bytes(), from)
                    : RecordReader.verifying(view.bytes(), from);
            try {
                while (records.next()) {
                    if (!visitor.visit(records)) return records.position();
                }
            } catch (CorruptRecordException e) {
                // Return the progress made, so that no record is visited twice.
                if (records.end() == from) throw e;
            }
            return records.end();
        }
    }
}
