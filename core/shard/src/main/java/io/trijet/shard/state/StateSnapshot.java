// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.environment.Tuning;
import io.trijet.storage.index.QueueKey;
import java.lang.foreign.MemorySegment;
import java.util.SortedMap;
import java.util.function.UnaryOperator;

/// The content of a checkpoint, which is also sent as a snapshot to a replica that is far behind: the broker state
/// after all records below a position, and everything else that cannot be read from the log above it. Written by
/// `SnapshotWriter`; equal states give equal bytes.
///
/// ```
///  0         4
///  ├ format ─┼ newest timestamp 8 ┼ log start 8 ┼ state: length 4, bytes ┼ queues: count 4, (…)… ┤
///    queue = topic, queue id, next offset
///    state = topics version 8 ┼ groups version 8 ┼ count 4 ┼ (length 4, change)…
/// ```
/// No message below the position is newer than the newest timestamp. The log start is the highest that a leader has
/// logged below the position, so a replica that starts from here deletes up to it like every other. The next offset of
/// each queue is included because the messages below may be gone.
public record StateSnapshot(
        BrokerState state, long newestTimestamp, long logStart, SortedMap<QueueKey, Long> nextOffsets) {
    static final int FORMAT = 2;

    public static StateSnapshot restore(MemorySegment bytes) {
        return new SnapshotReader(bytes, Tuning.STANDARD, UnaryOperator.identity()).readAll();
    }

    /// Reads what a checkpoint says about stored messages. The result's state has only the archived files, so a
    /// command can read the checkpoint of a node with a much larger heap.
    public static StateSnapshot restoreStorage(MemorySegment bytes) {
        return new SnapshotReader(bytes, Tuning.STANDARD, UnaryOperator.identity()).readStorage();
    }

    /// Reads a checkpoint's newest timestamp without restoring the state.
    public static long newestTimestampOf(MemorySegment bytes) {
        return afterFormat(bytes).int64();
    }

    static StateReader afterFormat(MemorySegment bytes) {
        var in = new StateReader(bytes);
        int format = in.int32();
        if (format != FORMAT) throw new UnknownStateException("checkpoint format " + format);
        return in;
    }
}
