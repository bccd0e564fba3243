// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.Log;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.record.CorruptRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The cold reads that a consumer needs next, which are loaded in parallel. `readAheadBytes` follow the last of them.
///
/// A consumer does not repeat its reads as a `Job` does. It uses what it has read before a cold one, and its load
/// waits for its turn in `ConsumerLoads`.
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

    /// A consumer's reads, which keep their progress when a cold one ends them.
    public interface Reads<E extends Exception> {
        void run() throws ColdReadException, E;
    }

    /// Runs reads of a consume queue. If they end at a cold entry, returns the batch for it.
    public static <E extends Exception> Optional<ColdBatch> ofIndex(Reads<E> reads, Tuning tuning) throws E {
        return missOf(reads).map(cold -> new ColdBatch(List.of(cold), tuning.get(INDEX_READ_AHEAD_BYTES)));
    }

    /// Runs reads of one queue's messages. If they end at a cold one, returns the batch for the messages that are
    /// still `wanted`, unless there are none. Those begin with the cold one, and the others are probed here.
    public static <E extends Exception> Optional<ColdBatch> ofMessages(
            Reads<E> reads, Supplier<List<QueueEntry>> wanted, Log log, Tuning tuning) throws E {
        var cold = missOf(reads);
        var messages = cold.isEmpty() ? List.<QueueEntry>of() : wanted.get();
        return messages.isEmpty() ? Optional.empty() : Optional.of(of(cold.orElseThrow(), messages, log, tuning));
    }

    private static <E extends Exception> Optional<ColdReadException> missOf(Reads<E> reads) throws E {
        try {
            reads.run();
            return Optional.empty();
        } catch (ColdReadException cold) {
            return Optional.of(cold);
        }
    }

    private static ColdBatch of(ColdReadException cold, List<QueueEntry> messages, Log log, Tuning tuning) {
        var reads = new ArrayList<>(List.of(cold));
        var first = messages.getFirst();
        var last = first;
        int recordCount = 1;
        long bytes = 0;
        for (var message : messages) {
            if (message.record() != last.record()) {
                bytes += bytesThrough(last);
                boolean isFull = recordCount == tuning.get(MAX_RECORDS) || bytes >= tuning.get(MAX_BYTES);
                if (isFull || !probe(log, message, reads)) break;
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

    /// Adds the message's read to `reads` if it is cold. Returns false if it is corrupt or archived, which is left to
    /// its actual reader.
    private static boolean probe(Log log, QueueEntry message, List<ColdReadException> reads) {
        try {
            missOf(() -> CachedReads.attempt(() -> log.read(message.record(), message.position(), message.size()))
                            .close())
                    .ifPresent(reads::add);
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

    /// Loads the batch, and then runs `whenLoaded` unless the scope has closed.
    void load(Scope scope, Runnable whenLoaded) {
        int[] left = {reads.size()};
        Runnable countDown = () -> {
            if (--left[0] == 0) whenLoaded.run();
        };
        for (var read : reads.subList(0, reads.size() - 1))
            loading(scope, read, countDown).run();
        loading(scope, reads.getLast(), countDown)
                .readingAhead(() -> readAheadBytes)
                .run();
    }

    /// Returns a job whose first step meets the cold read, and whose second one runs `then`.
    private static Job loading(Scope scope, ColdReadException read, Runnable then) {
        boolean[] isLoaded = {false};
        return Job.in(scope, "loading a consumer's messages", ReadPriority.CLIENT, () -> {
            if (!isLoaded[0]) {
                isLoaded[0] = true;
                throw read;
            }
            then.run();
            return Job.Next.DONE;
        });
    }
}
