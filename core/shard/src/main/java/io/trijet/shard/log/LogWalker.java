// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.log;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.storage.Log;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads the records of a log in bounded steps. Records that come from a file are verified, because an index must not
/// be built from corrupt bytes. Those in the write buffer were created or verified by this process.
///
/// Owned by the shard's lane.
final class LogWalker {
    private final Log log;

    /// The verified copy of the record at `unfinishedPosition`, if the last walk read only that and did not pass it.
    /// A large batch is visited many times, and must not be read from its file each time.
    private Log.@Nullable LogView unfinished;

    private long unfinishedPosition;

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
        if (from != unfinishedPosition) forgetRecord();
        int bytes = (int) Math.min(stepBytes, to - from);
        var verified = unfinished;
        unfinished = null;
        var view = verified != null ? verified : CachedReads.attempt(() -> log.transientView(from, bytes));
        try {
            var records = view.isBuffered() || verified != null
                    ? RecordReader.trusting(view.bytes(), from)
                    : RecordReader.verifying(view.bytes(), from);
            long reached = visit(records, from, visitor);
            boolean isOnlyRecord =
                    records.end() > from && records.end() - from == view.bytes().byteSize();
            if (reached == from && isOnlyRecord && !view.isBuffered()) {
                unfinished = view;
                unfinishedPosition = from;
            }
            return reached;
        } finally {
            if (unfinished == null) view.close();
        }
    }

    private static long visit(RecordReader records, long from, Visitor visitor) throws IOException {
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

    /// Makes the next walk read the log again. Must be called when the log may have been truncated or replaced.
    void forgetRecord() {
        if (unfinished != null) unfinished.close();
        unfinished = null;
    }
}
