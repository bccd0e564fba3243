// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Lane;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.Log;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.record.CorruptRecordException;
import java.util.ArrayList;
import java.util.List;

/// The cold reads that a consumer needs next, which are loaded in parallel. `readAheadBytes` follow the last of them.
public record ColdBatch(List<ColdReadException> reads, long readAheadBytes) {
    /// The maximum number of records in a batch.
    public static final Tunable MAX_RECORDS = new Tunable("ColdBatch.MAX_RECORDS", 64, 1);
    /// The size of the records at which a batch ends. Those that turn out to be cached are read on the lane.
    private static final Tunable MAX_BYTES = new Tunable("ColdBatch.MAX_BYTES", 512 << 10, 1);

    private static final Tunable MAX_READ_AHEAD_BYTES = new Tunable("ColdBatch.MAX_READ_AHEAD_BYTES", 1 << 20, 1);
    private static final Tunable INDEX_READ_AHEAD_BYTES = new Tunable("ColdBatch.INDEX_READ_AHEAD_BYTES", 32 << 10, 0);
    /// The number of further batches that read-ahead is meant to cover.
    private static final int BATCHES_AHEAD = 8;
    /// The mean gap between records up to which reading the gaps too is cheaper than one read per record.
    private static final long DENSE_GAP_BYTES = 16 << 10;

    /// Returns the batch for a cold read of a consume queue.
    public static ColdBatch ofIndex(ColdReadException cold, Tuning tuning) {
        return new ColdBatch(List.of(cold), tuning.get(INDEX_READ_AHEAD_BYTES));
    }

    /// Returns the batch for some messages of one queue, given in order. Reading the first of them has thrown
    /// `cold`; the others are probed here.
    public static ColdBatch ofMessages(ColdReadException cold, List<QueueEntry> messages, Log log, Tuning tuning) {
        var reads = new ArrayList<>(List.of(cold));
        var first = messages.getFirst();
        var last = first;
        int recordCount = 1;
        long bytes = 0;
        for (var message : messages) {
            if (message.record() != last.record()) {
                bytes += bytesThrough(last);
                boolean isFull = recordCount == tuning.get(MAX_RECORDS) || bytes >= tuning.get(MAX_BYTES);
                try {
                    if (isFull || !probe(log, message)) break;
                } catch (ColdReadException next) {
                    reads.add(next);
                }
                recordCount++;
            }
            last = message;
        }
        long spanBytes = last.record() - first.record();
        long readAheadBytes = readAheadBytes(recordCount, bytes, spanBytes, last.record() < log.startPosition());
        return new ColdBatch(reads, Math.min(readAheadBytes, tuning.get(MAX_READ_AHEAD_BYTES)));
    }

    /// Returns the size of the message's record up to the message's end.
    private static long bytesThrough(QueueEntry message) {
        return message.position() + message.size() - message.record();
    }

    /// Throws if the message is cold. Returns false if it is corrupt or archived, which is left to its actual
    /// reader.
    public static boolean probe(Log log, QueueEntry message) throws ColdReadException {
        try (var _ = CachedReads.attempt(() -> log.read(message.record(), message.position(), message.size()))) {
            return true;
        } catch (CorruptRecordException _) {
            return false;
        }
    }

    /// Decides how far to read ahead of records with `bytes` in all, which are spread over `spanBytes` of the log.
    /// A kept file omits the topics without a longer retention, so its records may be adjacent whatever their span.
    static long readAheadBytes(int recordCount, long bytes, long spanBytes, boolean isKept) {
        boolean isDense = spanBytes - bytes <= (recordCount - 1) * DENSE_GAP_BYTES;
        if (isDense) return BATCHES_AHEAD * spanBytes;
        return isKept ? bytes : 0;
    }

    void load(Lane lane, Runnable whenLoaded) {
        int[] left = {reads.size()};
        Runnable countDown = () -> {
            if (--left[0] == 0) whenLoaded.run();
        };
        for (var read : reads.subList(0, reads.size() - 1)) read.load(lane, ReadPriority.CLIENT, countDown);
        reads.getLast().load(lane, ReadPriority.CLIENT, readAheadBytes, countDown);
    }
}
