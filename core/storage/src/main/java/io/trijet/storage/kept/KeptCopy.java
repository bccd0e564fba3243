// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Clock;
import io.trijet.environment.Disk.DiskFile;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.EntryLayout;
import io.trijet.storage.index.QueueCursor;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Copies the messages of topics with a longer retention than the log out of its oldest part, in log order, into one or
/// more files.
///
/// Owned by the shard's lane. It reads only the messages that it copies, which it locates through the consume queues.
final class KeptCopy {
    /// The maximum number of records copied in one step.
    private static final Tunable STEP_RECORDS = new Tunable("KeptCopy.STEP_RECORDS", 1000, 1);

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
    private final PriorityQueue<QueueCursor> cursors = new PriorityQueue<>();
    /// The offset at which copying stops for each queue, when existing files are rewritten. Stopping there avoids
    /// reading the next file's index, which may be corrupt.
    private final Map<QueueKey, Long> ends = new HashMap<>();

    private long from;
    /// The file being written; null between two files.
    private @Nullable KeptDraft draft;

    private long lastRecord = -1;

    /// Parts of a shard that messages are copied from and to.
    record Sources(Log log, ConsumeQueues queues, KeptMessages kept, Sizes sizes) {}

    private KeptCopy(Sources sources, long from, long to) {
        log = sources.log;
        queues = sources.queues;
        kept = sources.kept;
        sizes = sources.sizes;
        this.from = from;
        this.to = to;
    }

    /// Creates a job that copies the given topics' records below `to` out of the log.
    static KeptCopy ofLog(Sources sources, Collection<String> topics, long to) throws IOException {
        var copy = new KeptCopy(sources, sources.log.startPosition(), to);
        var wanted = copy.queuesOf(topics);
        for (var queue : wanted) copy.add(queue, sources.queues.firstInLog(queue));
        if (!copy.cursors.isEmpty()) copy.continueLast(wanted);
        return copy;
    }

    /// Creates a job that copies the unexpired messages of the given consecutive files to new files, which cover
    /// the same log range.
    static KeptCopy ofFiles(Sources sources, List<KeptFile> files) throws IOException {
        var copy =
                new KeptCopy(sources, files.getFirst().from(), files.getLast().to());
        var begins = new TreeMap<QueueKey, Long>();
        for (var file : files)
            for (var extent : file.extents())
                if (extent.end() > Math.max(extent.firstOffset(), sources.queues.minOffset(extent.queue()))) {
                    begins.merge(extent.queue(), extent.firstOffset(), Math::min);
                    copy.ends.merge(extent.queue(), extent.end(), Math::max);
                }
        for (var begin : begins.entrySet()) copy.add(begin.getKey(), begin.getValue());
        return copy;
    }

    private List<QueueKey> queuesOf(Collection<String> topics) {
        var found = new ArrayList<QueueKey>();
        var all = queues.ranges();
        for (var topic : topics) found.addAll(QueueKey.ofTopic(all, topic).keySet());
        return found;
    }

    private void add(QueueKey queue, long queueOffset) throws IOException {
        add(new QueueCursor(queues, queue, queueOffset, to));
    }

    private void add(QueueCursor cursor) {
        if (cursor.hasNext()) cursors.add(cursor);
    }

    /// Includes the last file's messages in this copy if that file is small, so that the new file replaces it.
    private void continueLast(List<QueueKey> wanted) throws IOException {
        if (kept.files().isEmpty()) return;
        var last = kept.files().getLast();
        boolean isSmall =
                !last.isArchived() && last.dataBytes() < sizes.smallBytes && last.from() < from && last.to() <= from;
        if (!isSmall || kept.damage().has(last)) return;
        var begins = new TreeMap<QueueKey, Long>();
        for (var queue : wanted) begins.put(queue, queues.firstInLog(queue));
        for (var extent : last.extents()) {
            long first = Math.max(extent.firstOffset(), queues.minOffset(extent.queue()));
            var next = begins.get(extent.queue());
            // None of this extent's messages is served any more.
            if (first >= extent.end()) continue;
            if (next == null || next != extent.end()) return;
            begins.put(extent.queue(), first);
        }
        cursors.clear();
        from = last.from();
        for (var begin : begins.entrySet()) add(begin.getKey(), begin.getValue());
    }

    /// Returns true if all messages were copied and the last file was finished.
    boolean isDone() {
        return cursors.isEmpty() && draft == null;
    }

    /// Returns the disk space that the next file may need, including its index.
    long maxBytes() {
        long data = Math.min(sizes.maxBytes, to - from);
        long index = sizes.maxEntries * (EntryLayout.BYTES + KeptFile.PLACE_BYTES) + (long) sizes.maxKeys * Long.BYTES;
        return data + Math.min(4 * data, index) + (1 << 20);
    }

    /// Copies a batch of records. Returns false once the current file should be finished with `end`.
    boolean step(Clock clock, long untilNanos) throws IOException {
        var out = draft;
        if (out == null) draft = out = new KeptDraft(kept.disk(), from, kept.keyReader(), kept.tuning());
        for (int records = 0; records < kept.tuning().get(STEP_RECORDS) && clock.nanos() < untilNanos; ) {
            var next = cursors.peek();
            if (next == null || (next.entry().record() != lastRecord && isFull(out)))
                return writeKeys(out, clock, untilNanos);
            cursors.remove();
            var entry = next.entry();
            if (entry.record() < from) {
                // A file that was trimmed among corrupt entries still lists them, but they belong to
                // the previous file.
                advance(next);
                continue;
            }
            if (entry.record() != lastRecord) {
                copy(entry.record(), (int) (entry.position() + entry.size() - entry.record()), out);
                lastRecord = entry.record();
                records++;
            }
            out.message(next.queue(), next.offset(), entry);
            advance(next);
        }
        return true;
    }

    private void advance(QueueCursor cursor) throws IOException {
        if (cursor.offset() + 1 == ends.getOrDefault(cursor.queue(), Long.MAX_VALUE)) return;
        cursor.advance();
        add(cursor);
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

    private void copy(long record, int bytes, KeptDraft out) throws IOException {
        try (var view = log.transientView(record, bytes)) {
            var reader = RecordReader.verifying(view.bytes(), record);
            if (!reader.next()) throw new CorruptRecordException(record, "the log ends there");
            out.record(record, view.bytes().asSlice(0, reader.size()));
        } catch (CorruptRecordException e) {
            // A kept file received from another replica may contain the record.
            if (!kept.holds(record)) throw e;
            out.record(record, kept.record(record));
        }
    }

    /// Finishes the file, which must then be fsynced and given its final name.
    DiskFile end() throws IOException {
        var next = cursors.peek();
        long end = next == null ? to : next.entry().record();
        var ended = draft;
        if (ended == null) throw new IllegalStateException("no file was started");
        draft = null;
        from = end;
        return ended.end(end);
    }

    void abort() throws IOException {
        if (draft != null) draft.abort();
        draft = null;
    }
}
