// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.log;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.storage.Log;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordKind;
import io.trijet.storage.record.RecordReader;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// The messages that a replica without a leader has in its log but does not serve, because it does not know whether
/// they are committed.
///
/// Used by tools that must distinguish lost messages from those that a promotion would bring back; never returned to
/// clients. `messages` are the complete, contiguous stored messages of `[from, to)`; more follow if `to` is below
/// `end`.
public record UnservedMessages(long safeEnd, long from, long to, long end, MemorySegment messages) {
    private static final Tunable STEP_BYTES = new Tunable("UnservedMessages.STEP_BYTES", 1 << 20, 64);

    /// Reads the next messages above the high watermark of a leaderless replica, on the shard's lane. `from` must
    /// be at most the high watermark, or else the position at which an earlier call stopped.
    public static UnservedMessages read(Log log, Replication replication, long from, Tuning tuning) {
        long safeEnd = replication.safeEnd();
        long end = log.writtenEnd();
        long first = Math.max(from, safeEnd);
        var found = new ByteArrayOutputStream();
        if (!isLeaderless(replication.leadership()) || first >= end)
            return new UnservedMessages(safeEnd, end, end, end, bytes(found));
        try (var view = log.view(first, tuning.get(STEP_BYTES))) {
            var records = RecordReader.verifying(view.bytes(), first);
            while (records.next())
                if (records.kind() == RecordKind.MESSAGES)
                    found.writeBytes(records.payload().toArray(ValueLayout.JAVA_BYTE));
            return new UnservedMessages(safeEnd, first, records.end(), end, bytes(found));
        } catch (CorruptRecordException _) {
            // Nothing can be reported from the corrupt record on.
            return new UnservedMessages(safeEnd, first, end, end, bytes(found));
        }
    }

    private static boolean isLeaderless(Leadership leadership) {
        return leadership instanceof Leadership.Following(long _, var leader) && leader.isEmpty();
    }

    private static MemorySegment bytes(ByteArrayOutputStream found) {
        return MemorySegment.ofArray(found.toByteArray());
    }
}
