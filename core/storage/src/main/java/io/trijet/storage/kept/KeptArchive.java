// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.ObjectStorage;
import io.trijet.environment.Tunable;
import io.trijet.storage.CommitLog;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TopicStarts;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import io.trijet.storage.record.RecordReader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Kept files that are in the archive. A replica stores only their index, so offsets, searches and retention need no
/// network, and records are fetched when they are read.
///
/// Owned by the shard's lane. The set of archived files is part of the broker's state, and is the same on every
/// replica. Each replica replaces its local copies once it has downloaded the index from the archive; until then it
/// keeps them, however long that takes.
public final class KeptArchive implements ArchivedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(KeptArchive.class);
    private static final long BACKOFF_NANOS = Duration.ofSeconds(10).toNanos();
    /// The number of files that a periodic check examines. The next check continues after them.
    private static final Tunable CHECKED_FILES = new Tunable("KeptArchive.CHECKED_FILES", 1024, 32);

    private final StorageContext context;
    private final Optional<ObjectStorage> archive;
    private final CommitLog log;
    private final KeptMessages kept;
    private final Listener listener;
    private final Optional<ArchiveBlockCache> blocks;
    /// The archived files, keyed by their end position.
    private SortedMap<Long, ArchivedFile> files = Collections.emptySortedMap();
    /// The files whose readers are waiting for a download from the archive, keyed by object name.
    private final Map<String, KeptShape> awaited = new HashMap<>();
    /// True once `files` has been set from the broker's state.
    private boolean isKnown;
    /// The index download in progress; null if there is none.
    private @Nullable ArchivedIndex copying;

    private long backoffUntilNanos;
    /// The log positions at which the checks for lost, expired and missing files continue.
    private long lostFrom;

    private long expiredFrom;
    private long missingFrom;

    /// Callbacks that notify the shard of archive events.
    public interface Listener {
        /// Called when a local file with messages of the given topics has been replaced by the index of its
        /// archived copy. It runs within `CachedReads.attempt`, and is repeated after a cold read.
        void moved(Set<String> topics);

        /// Called when a download from the archive has completed or failed, so that waiting readers of the
        /// queue can retry.
        void readable(QueueKey queue);

        /// Called when the disk has failed. The node must stop.
        void failed(IOException why);
    }

    /// A file to be archived, which has no object name yet. `lastRecord` is the position of its newest record.
    public record Upload(ObjectStorage.Content content, long from, long to, int checksum, long lastRecord) {
        /// Returns the metadata of the uploaded file. Must be called after the content was read completely.
        public ArchivedFile as(String object, long newestMillis) {
            int indexChecksum = ((ArchivedContent) content).indexChecksum();
            return new ArchivedFile(object, from, to, content.bytes(), checksum, indexChecksum, newestMillis);
        }
    }

    /// Creates the shard's view of the archive. `archive` is empty if none is configured on this node.
    public KeptArchive(
            StorageContext context,
            Optional<ObjectStorage> archive,
            CommitLog log,
            KeptMessages kept,
            long segmentBytes,
            Listener listener) {
        this.context = context;
        this.archive = archive;
        this.log = log;
        this.kept = kept;
        this.listener = listener;
        backoffUntilNanos = context.clock().nanos();
        blocks = archive.map(
                storage -> new ArchiveBlockCache(context, storage, log, kept, segmentBytes, this::reported));
        kept.setArchive(this, archive.isPresent());
    }

    /// Sets the complete list of archived files, keyed by end position. The list must come from committed state.
    public void setFiles(SortedMap<Long, ArchivedFile> all) {
        files = all;
        if (isKnown) return;
        isKnown = true;
        if (kept.files().archivedDataBytes() > 0) kept.sets().keys().forEach(listener::readable);
    }

    /// Marks as damaged the archived files that have unexpired messages but no known location in the archive, so
    /// that they are repaired from other replicas. A location is lost if a node is promoted without the log record
    /// that held it.
    public void reportLost(SortedMap<String, Long> starts) {
        var checked = kept.files().from(lostFrom, context.tuned(CHECKED_FILES));
        lostFrom = after(checked);
        for (var file : checked)
            if (file.isArchived() && !isListed(file) && isServed(file, starts))
                kept.damage().found(file, "no known archive object holds its records");
    }

    /// Returns the position of the check that follows the one of these files: 0 after the last file.
    private long after(List<KeptFile> checked) {
        return checked.isEmpty() || checked.getLast() == kept.files().getLast()
                ? 0
                : checked.getLast().to();
    }

    private static boolean isServed(KeptFile file, SortedMap<String, Long> starts) {
        return file.isServed(topic -> starts.getOrDefault(topic, TopicStarts.OF_THE_LOG));
    }

    private Optional<ArchivedFile> find(KeptShape shape) {
        return Optional.ofNullable(files.get(shape.to()))
                .filter(known -> known.from() == shape.from() && known.checksum() == shape.wholeCrc());
    }

    @Override
    public boolean isListed(KeptFile file) {
        return file.isArchived() && (!isKnown || find(file.shape()).isPresent());
    }

    @Override
    public OptionalInt indexChecksum(KeptShape file) {
        return find(file).map(known -> OptionalInt.of(known.indexChecksum())).orElse(OptionalInt.empty());
    }

    // ---- reading

    @Override
    public MemorySegment record(KeptShape file, Place place) throws CorruptRecordException {
        var found = find(file);
        if (found.isEmpty())
            throw new ArchivedRecordException(place.record(), "no known archive object holds it", !isKnown);
        var object = found.get().object();
        if (blocks.isEmpty())
            throw new ArchivedRecordException(
                    place.record(), "it is archived in " + object + ", but 'archive' is not set on this node", false);
        try {
            var bytes = blocks.get().read(wanted(file, object, place));
            if (bytes.isPresent()) return checked(bytes.get(), object, place);
        } catch (CorruptRecordException e) {
            throw e;
        } catch (IOException e) {
            blocks.get().discardBlocks();
            blocks.get().reject(object, "cannot read it from the disk cache: " + e.getMessage());
        }
        var rejection = blocks.get().rejection(object);
        if (rejection.isEmpty()) awaited.put(object, file);
        throw new ArchivedRecordException(
                place.record(),
                "it is archived in " + object
                        + rejection
                                .map(why -> ", which cannot be read: " + why.message())
                                .orElse(""),
                rejection.isEmpty());
    }

    private static ArchiveBlockCache.ObjectRange wanted(KeptShape file, String object, Place place) {
        long end = KeptShape.BYTES + file.dataBytes();
        return new ArchiveBlockCache.ObjectRange(object, KeptShape.BYTES + place.offset(), place.bytes(), end);
    }

    private MemorySegment checked(MemorySegment bytes, String object, Place place) throws CorruptRecordException {
        try {
            RecordReader.verifying(bytes, place.record()).next();
            return bytes;
        } catch (CorruptRecordException e) {
            blocks.orElseThrow().drop(object, "damaged: " + e.getMessage());
            throw new ArchivedRecordException(
                    place.record(), "it is archived in " + object + ", which is damaged: " + e.getMessage(), false);
        }
    }

    /// Wakes the readers that wait for the object. A reader that needs another block retries and waits again.
    private void reported(String object) {
        var file = awaited.remove(object);
        if (file == null) return;
        kept.files().overlapping(file.from(), file.to()).stream()
                .flatMap(part -> part.queues().stream())
                .toList()
                .forEach(queue -> listener.readable(queue.key));
    }

    /// Returns true if the record that contains `position` is only in the archive.
    public boolean isArchived(long position) {
        return kept.fileAt(position).filter(KeptFile::isArchived).isPresent();
    }

    /// Returns an upper bound on the timestamps of the messages in the record at `position`; empty if the record is
    /// local and can be read instead.
    public OptionalLong newestMillis(long position) {
        return kept.fileAt(position)
                .filter(KeptFile::isArchived)
                .map(KeptFile::shape)
                .flatMap(this::find)
                .map(file -> OptionalLong.of(file.newestMillis()))
                .orElse(OptionalLong.empty());
    }

    /// Returns the log position at which the archived file that contains `position` ends. Such a file must exist.
    public long endOfFileAt(long position) {
        return kept.fileAt(position).orElseThrow().to();
    }

    // ---- archiving

    /// Returns the oldest unarchived file for upload, if the unarchived files total more than `maxBytes`.
    ///
    /// Returns empty if that file is damaged or may still be rewritten, as the last file always may. Also returns
    /// empty if it ends at or below `archivedEnd`, because it has then been uploaded already. Safe to abort.
    public Optional<Upload> next(long maxBytes, long archivedEnd) {
        var oldest = kept.files().firstUnarchived().orElse(null);
        if (oldest == null || kept.files().unarchivedBytes() <= maxBytes) return Optional.empty();
        // Only a range below the log's start is final, because no more messages can be copied out of it.
        boolean isReady = oldest != kept.files().getLast()
                && !kept.damage().has(oldest)
                && !oldest.isTrimmed()
                && oldest.to() <= log.startPosition()
                && oldest.to() > archivedEnd;
        return isReady ? upload(oldest) : Optional.empty();
    }

    /// Prepares the file's upload, or returns empty if the file is corrupt. Takes the last record's position from
    /// the record's header, because the positions in the file's index have no checksum.
    private Optional<Upload> upload(KeptFile file) {
        assert !file.isArchived() && !file.isTrimmed() : "upload of the archived or trimmed " + file.path();
        var shape = file.shape();
        try {
            var reader = kept.reader(file);
            long lastRecord = RecordLayout.position(reader.record(reader.lastRecord(), this), 0);
            var content = new ArchivedContent(kept.disk().open(file.name()), shape);
            return Optional.of(new Upload(content, shape.from(), shape.to(), shape.wholeCrc(), lastRecord));
        } catch (IOException e) {
            kept.unreadable(file, e);
            return Optional.empty();
        }
    }

    /// Called when an upload has failed. Marks the local file as damaged if the upload found it corrupt.
    public void failed(Upload upload) {
        var fault = ((ArchivedContent) upload.content).fault();
        if (fault.isEmpty()) return;
        for (var file : kept.files().overlapping(upload.from, upload.to))
            if (!file.isArchived() && file.shape().wholeCrc() == upload.checksum)
                kept.damage().found(file, fault.get().message());
    }

    /// Returns the end positions of some archived files whose messages have all expired, given each topic's start
    /// position in `starts`. Repeated calls find all of them, provided that the caller drops the returned ones.
    public List<Long> unserved(SortedMap<String, Long> starts) {
        var checked = kept.files().from(expiredFrom, context.tuned(CHECKED_FILES));
        var ends = checked.stream()
                .filter(file -> isListed(file) && !isServed(file, starts))
                .map(file -> file.shape().to())
                .toList();
        if (ends.isEmpty()) expiredFrom = after(checked);
        return ends;
    }

    /// Starts downloading the index of the next archived file whose records are still stored locally, or whose
    /// local index is damaged. The downloaded index replaces the local data. Call periodically.
    public void replaceNext() {
        if (kept.isIncomplete()) return;
        if (copying != null || archive.isEmpty() || context.clock().nanos() - backoffUntilNanos < 0) return;
        var next = nextMissing().or(this::nextUrgent);
        if (next.isEmpty()) return;
        var copy = new ArchivedIndex(context, archive.get(), log, kept, next.get(), new Outcome(next.get()));
        copying = copy;
        copy.start();
    }

    private Optional<ArchivedFile> firstOverlapping(KeptFile local) {
        return files.tailMap(local.from() + 1).values().stream().findFirst().filter(file -> file.from() < local.to());
    }

    /// Checks the next part of the list of archived files for one whose index must be downloaded.
    private Optional<ArchivedFile> nextMissing() {
        var rest = files.tailMap(missingFrom).values().iterator();
        long position = missingFrom;
        for (int i = 0; i < context.tuned(CHECKED_FILES) && rest.hasNext(); i++) {
            var file = rest.next();
            if (needsIndex(file)) return Optional.of(file);
            position = file.to();
        }
        missingFrom = rest.hasNext() ? position : 0;
        return Optional.empty();
    }

    /// Checks the files that should not wait for their turn: damaged ones, and the one that was just uploaded.
    private Optional<ArchivedFile> nextUrgent() {
        return Stream.concat(kept.damage().damaged().stream(), kept.files().firstUnarchived().stream())
                .flatMap(file -> firstOverlapping(file).stream())
                .filter(this::needsIndex)
                .findFirst();
    }

    private boolean needsIndex(ArchivedFile archived) {
        if (archived.to() > log.startPosition()) return false;
        boolean isHere = false;
        for (var file : kept.files().overlapping(archived.from(), archived.to())) {
            // A compaction that began before an index arrived brings a part of its range back to the disk.
            if (!file.isArchived() && firstOverlapping(file).equals(Optional.of(archived))) return true;
            isHere |= file.shape().to() == archived.to()
                    && isListed(file)
                    && !kept.damage().has(file);
        }
        return !isHere;
    }

    private final class Outcome implements ArchivedIndex.Outcome {
        private final ArchivedFile archived;

        private Outcome(ArchivedFile archived) {
            this.archived = archived;
        }

        @Override
        public void copied(long sequence, KeptHeader header) throws IOException {
            // The file may come from an aborted download, whose successor is still in progress.
            if (copying != null && copying.isOver()) copying = null;
            kept.add(sequence, header, header.shape().from(), listener::moved, this::added);
        }

        private void added() {
            context.meter().add(StorageMetric.ARCHIVED_FILES_REPLACED, 1);
            LOG.info(
                    "kept messages are now only in the archive from={} to={} object={}",
                    archived.from(),
                    archived.to(),
                    archived.object());
            replaceNext();
        }

        @Override
        public void failed(String why) {
            backOff();
            context.meter().add(StorageMetric.ARCHIVE_READS_FAILED, 1);
            LOG.warn(
                    "kept messages remain on the local disk for now: cannot read archive object {} why={}",
                    archived.object(),
                    why);
        }

        @Override
        public void diskFailed(IOException why) {
            copying = null;
            listener.failed(why);
        }
    }

    private void backOff() {
        copying = null;
        backoffUntilNanos = context.clock().nanos() + BACKOFF_NANOS;
    }

    /// Aborts the index download and clears the list of archived files, after the log or the broker's state was
    /// truncated or replaced.
    public void forget() {
        if (copying != null) copying.abort();
        copying = null;
        files = Collections.emptySortedMap();
        awaited.clear();
        isKnown = false;
    }

    public void close() {
        forget();
        blocks.ifPresent(ArchiveBlockCache::close);
    }
}
