// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Clock;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Copies the messages of topics with a longer retention than the log out of its oldest part, in log order, into one or
/// more files.
///
/// Owned by the shard's lane. It reads only the messages that it copies, which it locates through the consume queues.
final class KeptCopy {
    /// The maximum number of records copied in one step.
    private static final Tunable STEP_RECORDS = new Tunable("KeptCopy.STEP_RECORDS", 1000, 1);

    /// The read-ahead in the index entries of a queue.
    private static final Tunable ENTRIES_AHEAD_BYTES = new Tunable("KeptCopy.ENTRIES_AHEAD_BYTES", 64 << 10, 0);
    /// The read-ahead in a file that is rewritten.
    private static final Tunable RECORDS_AHEAD_BYTES = new Tunable("KeptCopy.RECORDS_AHEAD_BYTES", 4 << 20, 0);

    /// The size limits of a file, whose index is in memory while it is written. If the last file is smaller than
    /// `smallBytes`, it is rewritten together with the new messages, to avoid many small files.
    record Sizes(long maxBytes, long maxEntries, int maxKeys, long smallBytes) {
        private static final Tunable MAX_BYTES = new Tunable("KeptCopy.MAX_BYTES", 256 << 20, 4096);
        private static final Tunable MAX_ENTRIES = new Tunable("KeptCopy.MAX_ENTRIES", 1 << 18, 4);
        private static final Tunable MAX_KEYS = new Tunable("KeptCopy.MAX_KEYS", 1 << 20, 8);

        static Sizes of(long segmentBytes, Tuning tuning) {
            long max = Math.min(tuning.get(MAX_BYTES), segmentBytes);
            return new Sizes(max, tuning.get(MAX_ENTRIES), tuning.get(MAX_KEYS), max / 16);
        }
    }

    private final Log log;
    private final ConsumeQueues queues;
    private final KeptMessages kept;
    private final Sizes sizes;
    private final long to;
    /// The messages to copy out of the log; empty if files are only rewritten.
    private final SortedMap<QueueKey, KeptQueues.Offsets> inLog;

    private CopyOrder order;
    /// The files that this copy replaces, until their messages have been added to `order`.
    private @Nullable RewrittenOffsets rewritten;

    private long readAheadBytes;
    private long from;
    /// The file being written; null between two files.
    private @Nullable KeptDraft draft;

    private long lastRecord = -1;

    /// Parts of a shard that messages are copied from and to.
    record Sources(Log log, ConsumeQueues queues, KeptMessages kept, Sizes sizes) {}

    /// The result of `plan`.
    enum Plan {
        /// More steps are needed to find out whether there is anything to copy.
        UNFINISHED,
        EMPTY,
        READY,
        /// The files to rewrite have changed, and the copy must be abandoned.
        STALE
    }

    private KeptCopy(Sources sources, SortedMap<QueueKey, KeptQueues.Offsets> inLog, long from, long to) {
        log = sources.log;
        queues = sources.queues;
        kept = sources.kept;
        sizes = sources.sizes;
        this.inLog = inLog;
        this.from = from;
        this.to = to;
        order = new CopyOrder(queues, inLog, to, kept.tuning());
    }

    /// Creates a job that copies the given topics' records below `to` out of the log. If the last file is small,
    /// the job includes its messages, and replaces it.
    static KeptCopy ofLog(Sources sources, Collection<String> topics, long to) {
        var inLog = new TreeMap<QueueKey, KeptQueues.Offsets>();
        var all = sources.queues.ranges();
        for (var topic : topics)
            for (var queue : QueueKey.ofTopic(all, topic).keySet())
                inLog.put(queue, new KeptQueues.Offsets(sources.queues.firstInLog(queue), Long.MAX_VALUE));
        var copy = new KeptCopy(sources, inLog, sources.log.startPosition(), to);
        if (!inLog.isEmpty() && copy.mayExtendLastFile())
            copy.rewritten =
                    new RewrittenOffsets(sources, List.of(sources.kept.files().getLast()));
        return copy;
    }

    /// Returns true if the last file is small and may be replaced. One that is being fetched stays, because its
    /// transfer would start again with each replacement.
    private boolean mayExtendLastFile() {
        if (kept.isEmpty()) return false;
        var last = kept.files().getLast();
        return !last.isArchived()
                && last.dataBytes() < sizes.smallBytes
                && last.to() <= from
                && !kept.damage().has(last)
                && !kept.scrub().isBeingSent(last);
    }

    /// Creates a job that copies the unexpired messages of the given consecutive files to new files, which cover
    /// the same log range.
    static KeptCopy ofFiles(Sources sources, List<KeptFile> files) {
        var copy = new KeptCopy(
                sources,
                new TreeMap<>(),
                files.getFirst().from(),
                files.getLast().to());
        copy.rewritten = new RewrittenOffsets(sources, files);
        return copy;
    }

    /// Finds the first messages to copy, until the deadline.
    Plan plan(Clock clock, long untilNanos) throws IOException, ColdReadException {
        readAheadBytes = kept.tuning().get(ENTRIES_AHEAD_BYTES);
        do {
            var files = rewritten;
            if (!order.isReady()) order.readMore();
            else if (order.peek() == null && (files == null || !inLog.isEmpty())) return Plan.EMPTY;
            else if (files == null) return Plan.READY;
            else if (files.isStale()) return Plan.STALE;
            else if (files.isDone()) include(files);
            else files.readMore();
        } while (clock.nanos() < untilNanos);
        return Plan.UNFINISHED;
    }

    /// Adds the messages of the rewritten files, unless those in the log do not follow them without a gap.
    private void include(RewrittenOffsets files) {
        rewritten = null;
        var wanted = new TreeMap<>(inLog);
        for (var queue : files.found().entrySet()) {
            var next = inLog.get(queue.getKey());
            if (!inLog.isEmpty()
                    && (next == null || next.first() != queue.getValue().end())) return;
            wanted.merge(queue.getKey(), queue.getValue(), KeptQueues.Offsets::span);
        }
        from = files.from();
        order = new CopyOrder(queues, wanted, to, kept.tuning());
    }

    /// Returns true if the file that was just finished is the last one.
    boolean isDone() {
        return order.peek() == null;
    }

    /// Returns the read-ahead for the cold read at which `plan` or `step` has stopped.
    long readAheadBytes() {
        return readAheadBytes;
    }

    /// Returns the disk space that the next file may need, including its index.
    long maxBytes() {
        long data = Math.min(sizes.maxBytes, to - from);
        long index = sizes.maxEntries * (EntryLayout.BYTES + KeptFile.PLACE_BYTES) + (long) sizes.maxKeys * Long.BYTES;
        return data + Math.min(4 * data, index) + (1 << 20);
    }

    /// Requests the permit to write a file, which `step` needs. Returns false while other shards have all permits.
    boolean tryAcquirePermit() {
        return draft != null || kept.draftPermit().tryAcquire();
    }

    /// Copies a batch of records. Returns false once the current file should be finished with `end`.
    boolean step(Clock clock, long untilNanos) throws IOException, ColdReadException {
        readAheadBytes = kept.tuning().get(ENTRIES_AHEAD_BYTES);
        var out = draft;
        if (out == null) {
            kept.directory().discard(KeptDraft.NAME);
            draft = out = new KeptDraft(kept.disk(), from, kept.keyReader(), kept.tuning());
        }
        int records = 0;
        do {
            while (!order.isReady()) order.readMore();
            var next = order.peek();
            if (next == null || (next.entry().record() != lastRecord && isFull(out)))
                return writeKeys(out, clock, untilNanos);
            if (next.entry().record() != lastRecord) records++;
            // A file that was trimmed among corrupt entries still lists them, but they belong to the previous file.
            if (next.entry().record() >= from) copy(next, out);
            order.remove();
        } while (records < kept.tuning().get(STEP_RECORDS) && clock.nanos() < untilNanos);
        return true;
    }

    /// Writes the file's key index until the deadline. Returns false once the index is complete.
    private static boolean writeKeys(KeptDraft out, Clock clock, long untilNanos) throws IOException {
        do if (!out.writeKeys()) return false;
        while (clock.nanos() < untilNanos);
        return true;
    }

    private boolean isFull(KeptDraft out) {
        return out.dataBytes() >= sizes.maxBytes || out.entries() >= sizes.maxEntries || out.keys() >= sizes.maxKeys;
    }

    private void copy(CopyOrder.Message message, KeptDraft out) throws IOException, ColdReadException {
        var entry = message.entry();
        if (entry.record() != lastRecord) copyRecord(entry, out);
        lastRecord = entry.record();
        out.message(message.queue(), message.queueOffset(), entry);
    }

    private void copyRecord(QueueEntry entry, KeptDraft out) throws IOException, ColdReadException {
        long record = entry.record();
        try (var view = view(entry)) {
            var reader = RecordReader.verifying(view.bytes(), record);
            if (!reader.next()) throw new CorruptRecordException(record, "the log ends there");
            out.record(record, view.bytes().asSlice(0, reader.size()));
        } catch (CorruptRecordException e) {
            // A kept file received from another replica may contain the record.
            out.record(record, CachedReads.attempt(() -> {
                if (!kept.holds(record)) throw e;
                return kept.record(record);
            }));
        }
    }

    private Log.LogView view(QueueEntry entry) throws IOException, ColdReadException {
        var cached = CachedReads.ifCached(() -> read(entry));
        if (cached.isPresent()) return cached.get();
        attemptNextRecords();
        return CachedReads.attempt(() -> read(entry));
    }

    private Log.LogView read(QueueEntry entry) throws CorruptRecordException {
        return log.transientView(entry.record(), (int) (entry.position() + entry.size() - entry.record()));
    }

    /// Extends the cold read of the next record to the records after it.
    private void attemptNextRecords() throws ColdReadException {
        var spans = order.spans();
        // The records of a kept file are adjacent, however far apart they were in the log.
        boolean isKept = spans.firsts().getFirst().record() < log.startPosition();
        readAheadBytes = isKept ? kept.tuning().get(RECORDS_AHEAD_BYTES) : spans.bytes();
        if (!isKept) CachedReads.attemptOverlapping(spans.firsts(), this::touch);
    }

    private void touch(QueueEntry entry) {
        try {
            read(entry).close();
        } catch (CorruptRecordException _) {
            // The copy handles the damage when it reaches the record.
        }
    }

    /// Finishes the file, which must then be fsynced and given its final name.
    DiskFile end() throws IOException {
        var next = order.peek();
        long end = next == null ? to : next.entry().record();
        var ended = draft;
        if (ended == null) throw new IllegalStateException("no file was started");
        draft = null;
        from = end;
        var file = ended.end(end);
        kept.draftPermit().release();
        return file;
    }

    void abort() throws IOException {
        kept.draftPermit().release();
        if (draft == null) return;
        draft.abort();
        draft = null;
        kept.directory().discard(KeptDraft.NAME);
    }
}
