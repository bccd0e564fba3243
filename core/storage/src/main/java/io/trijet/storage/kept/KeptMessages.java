// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.environment.Scope;
import io.trijet.environment.Tuning;
import io.trijet.storage.OlderRecords;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.DraftPermits;
import io.trijet.storage.index.IndexMemory;
import io.trijet.storage.index.OlderKeys;
import io.trijet.storage.index.OlderMessages;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// The messages of topics with a longer retention than the log, in the files of `kept/`.
///
/// Owned by the shard's lane. The files cover ranges of the log, oldest first and without overlap: a newer file takes
/// precedence, so a range may be rewritten after a crash. Every read is safe to abort (`CachedReads`).
public final class KeptMessages implements OlderRecords, AutoCloseable {
    static final String DIRECTORY = "kept";
    /// The name of the marker file that exists while messages are missing locally and must be fetched from another
    /// replica.
    private static final String INCOMPLETE = "incomplete";

    private final StorageContext context;
    private final Disk disk;
    private final KeyReader keyReader;
    private final KeptFiles files = new KeptFiles();
    private final QueueSets sets = new QueueSets();
    private final KeptDirectory directory;
    private final KeptCache cache;
    private final KeptExtents extents;
    private final KeptDamage damage;
    private final KeptScrub scrub;
    private final PeerCopies peerCopies;
    private final DraftPermits.Permit draftPermit;
    /// The number of added files whose queues' minimum offsets are still being recomputed.
    private int addingCount;

    private boolean isIncomplete;
    private ArchivedRecords archive = ArchivedRecords.NONE;
    /// True if compaction must rewrite every file that a newer file has partly replaced, because such a file cannot
    /// be archived.
    private boolean rewritesTrimmedFiles;

    private KeptMessages(StorageContext context, KeyReader keyReader, IndexMemory memory) throws IOException {
        this.context = context;
        this.disk = context.disk().directory(DIRECTORY);
        this.keyReader = keyReader;
        directory = new KeptDirectory(disk, context.lane(), context.tuning());
        cache = new KeptCache(disk, context, memory);
        extents = new KeptExtents(this, cache);
        damage = new KeptDamage(context, disk, directory, files);
        scrub = new KeptScrub(context.clock(), this);
        peerCopies = new PeerCopies(disk, directory);
        draftPermit = memory.draftPermits().open();
        isIncomplete = disk.exists(INCOMPLETE);
    }

    /// Opens the shard's `kept/` directory without the ability to index message keys, which is sufficient for
    /// sending and receiving files.
    public static KeptMessages open(StorageContext context) throws IOException {
        return open(context, KeyReader.NONE, IndexMemory.standalone());
    }

    /// Opens the shard's kept files (messages retained beyond the commit log). `keyReader` extracts the keys by
    /// which messages can be searched.
    public static KeptMessages open(StorageContext context, KeyReader keyReader, IndexMemory memory)
            throws IOException {
        var kept = new KeptMessages(context.withOwnScope(), keyReader, memory);
        new KeptRecovery(kept.context, kept).run();
        kept.measure();
        return kept;
    }

    /// Sets the reader for archived records. `isOpen` is true if archiving is enabled. In that case, compaction
    /// rewrites files that newer files have partly replaced, because only whole files can be archived.
    void setArchive(ArchivedRecords records, boolean isOpen) {
        archive = records;
        rewritesTrimmedFiles = isOpen;
    }

    /// Returns true while files must be fetched from another replica. The fetch resumes after the last file, so
    /// nothing else may add a file meanwhile.
    boolean isIncomplete() {
        return isIncomplete;
    }

    /// Durably creates or deletes the marker file that says that messages must still be fetched from another
    /// replica.
    void markIncomplete(boolean now) throws IOException {
        if (now == isIncomplete) return;
        if (now) {
            disk.replace(INCOMPLETE, MemorySegment.ofArray(new byte[0]));
        } else {
            CachedReads.blockingStep(() -> disk.delete(INCOMPLETE));
            disk.fsyncNames();
        }
        isIncomplete = now;
    }

    /// Returns the scope of all work on the kept files, which `close` closes.
    Scope scope() {
        return context.lane();
    }

    Disk disk() {
        return disk;
    }

    Tuning tuning() {
        return context.tuning();
    }

    KeyReader keyReader() {
        return keyReader;
    }

    KeptDamage damage() {
        return damage;
    }

    KeptScrub scrub() {
        return scrub;
    }

    DraftPermits.Permit draftPermit() {
        return draftPermit;
    }

    PeerCopies peerCopies() {
        return peerCopies;
    }

    /// Returns the checksum of an archived file's index, if the archive is known to have the file.
    OptionalInt indexChecksum(KeptShape shape, boolean isArchived) {
        return isArchived ? archive.indexChecksum(shape) : OptionalInt.empty();
    }

    /// Returns true if the file must be rewritten although it wastes no space.
    ///
    /// This includes a file whose end was replaced. A replica that fetches it names its last record in the next
    /// request. Once that record has expired here, the replica would seem to have diverged, and start over forever.
    boolean needsRewrite(KeptFile file) {
        return !file.shape().hasKeys() || file.to() < file.shape().to() || (rewritesTrimmedFiles && file.isTrimmed());
    }

    /// Returns the index that finds messages by queue and offset, given each topic's start position.
    public OlderMessages queues(ToLongFunction<String> topicStarts) {
        return new KeptQueues(this, topicStarts);
    }

    public boolean isEmpty() {
        return files.isEmpty();
    }

    /// Returns the index that finds messages by key.
    public OlderKeys keys() {
        return new KeptKeySearch(this);
    }

    KeptFiles files() {
        return files;
    }

    QueueSets sets() {
        return sets;
    }

    KeptDirectory directory() {
        return directory;
    }

    KeptExtents extents() {
        return extents;
    }

    KeptCache cache() {
        return cache;
    }

    /// Returns the file's reader, which may be used until another file is read.
    KeptReader reader(KeptFile file) {
        return cache.reader(file);
    }

    /// Adds a new, durable file, which replaces the content of other files from the position `from` to its end.
    ///
    /// `changed` receives its topics, to recompute their minimum offsets, and is called again after a cold read.
    /// `added` runs after that.
    void add(long sequence, KeptHeader header, long from, Consumer<Set<String>> changed, Runnable added)
            throws IOException {
        if (directory.isCleared(sequence)) {
            directory.discard(KeptFile.name(sequence));
            added.run();
            return;
        }
        for (var replaced : list(sequence, header, from)) deleteFromDisk(replaced, true);
        measure();
        var topics = header.table().topics();
        addingCount++;
        directory.read(
                () -> true,
                () -> {
                    changed.accept(topics);
                    return topics;
                },
                _ -> {
                    addingCount--;
                    added.run();
                });
    }

    /// Returns true while the queues' minimum offsets may not include a new file. Its messages would seem expired.
    boolean isAdding() {
        return addingCount > 0;
    }

    /// Lists a file and trims those that it overlaps, without reading. Returns the files that it replaces entirely.
    List<KeptFile> list(long sequence, KeptHeader header, long from) {
        var lines = header.table().extents();
        var file = new KeptFile(sequence, header.shape(), header.isArchived(), sets.acquire(header.shape(), lines));
        file.measured(lines.stream().mapToLong(line -> line.bytesFrom(0)).sum(), 0);
        var replaced = new ArrayList<KeptFile>();
        for (var other : files.overlapping(from, file.to())) {
            if (other.from() < from || other.to() > file.to()) cutOut(other, from, file.to());
            else if (remove(other)) replaced.add(other);
        }
        files.insert(file);
        invalidate(file);
        return replaced;
    }

    /// Removes the log range `[from, to)` from a file. The range can lie in its middle, because replicas choose
    /// different file boundaries.
    private void cutOut(KeptFile file, long from, long to) {
        invalidate(file);
        if (file.from() >= from) {
            file.trim(to, file.to());
            return;
        }
        var rest = file.to() > to ? file.partFrom(to) : null;
        file.trim(file.from(), from);
        if (rest != null) files.insert(rest);
    }

    private static void invalidate(KeptFile file) {
        file.queues().stream().forEach(queue -> queue.changed(file));
    }

    /// Removes a file from the list and from its queues. Returns false if another part of it is still listed.
    private boolean remove(KeptFile file) {
        invalidate(file);
        if (!unlist(file)) return false;
        sets.release(file.queues());
        return true;
    }

    private boolean unlist(KeptFile file) {
        cache.forget(file);
        scrub.forget(file);
        return files.remove(file);
    }

    /// Starts deleting a file. `isReplaced` is true if a newer file holds its messages.
    private void deleteFromDisk(KeptFile file, boolean isReplaced) {
        directory.delete(file.name());
        damage.deleted(file, isReplaced);
    }

    /// Deletes those of the `candidates` whose messages have all expired, given each topic's start position.
    /// Returns their number.
    int deleteUnserved(List<KeptFile> candidates, ToLongFunction<String> starts) {
        var gone = candidates.stream()
                .filter(file -> !(file.isArchived() && archive.isListed(file)) && !file.isServed(starts))
                .toList();
        delete(gone);
        return gone.size();
    }

    /// Deletes files whose messages are no longer served, unless they are gone already.
    void delete(List<KeptFile> gone) {
        for (var file : gone) if (files.contains(file) && remove(file)) deleteFromDisk(file, false);
        if (!gone.isEmpty()) measure();
    }

    /// Returns the log position at which this replica's files end. The result also identifies the last record of
    /// the newest file that is neither archived nor damaged, so that a peer can compare histories. Returns
    /// `KeptPoint.NOTHING` if that record turns out to be corrupt.
    KeptPoint point() {
        if (files.isEmpty()) return KeptPoint.NOTHING;
        long end = files.getLast().to();
        int number = files.unarchivedBytes() == 0 ? -1 : files.size() - 1;
        while (number >= 0 && (files.get(number).isArchived() || damage.has(files.get(number)))) number--;
        if (number < 0) return new KeptPoint(end, -1, 0);
        try {
            var reader = reader(files.get(number));
            long record = reader.lastRecord();
            return new KeptPoint(end, record, RecordLayout.crc(reader.record(record, archive), 0));
        } catch (IOException e) {
            unreadable(files.get(number), e);
            return KeptPoint.NOTHING;
        }
    }

    /// Returns the file whose range contains `position`.
    Optional<KeptFile> fileAt(long position) {
        return files.at(position);
    }

    /// Durably removes all files. They leave the disk in the background, or at the next start.
    void clear() throws IOException {
        if (files.isEmpty() && !directory.isDeleting()) return;
        var gone = new ArrayList<KeptFile>();
        while (!files.isEmpty()) {
            var last = files.getLast();
            if (unlist(last)) gone.add(last);
        }
        sets.clear();
        directory.clear(gone.stream().map(KeptFile::name).toList());
        for (var file : gone) damage.deleted(file, false);
        measure();
    }

    /// Returns the total size of the local files.
    public long bytes() {
        return files.bytes();
    }

    private void measure() {
        cache.filesChanged((long) KeptFile.HEAP_BYTES * files.size() + sets.heapBytes());
        context.meter().set(StorageMetric.KEPT_BYTES, files.bytes());
        context.meter().set(StorageMetric.ARCHIVED_BYTES, files.archivedDataBytes());
    }

    // ---- records

    @Override
    public boolean holds(long position) {
        var file = files.at(position).orElse(null);
        if (file == null) return false;
        if (reader(file).mayHold(position)) return true;
        if (file.isArchived()) scrub.suspect(file);
        return false;
    }

    @Override
    public MemorySegment record(long position) throws CorruptRecordException {
        var file = files.at(position).orElse(null);
        if (file == null) throw new CorruptRecordException(position, "it is not among the kept records");
        try {
            return reader(file).record(position, archive);
        } catch (CorruptRecordException e) {
            recordFailed(file, position, e);
            return peerCopies.record(position).orElseThrow(() -> e);
        }
    }

    /// Marks a file as damaged after one of its records could not be read. For an archived file, only schedules a
    /// check, because the fault may lie in the archive or in the requested position.
    private void recordFailed(KeptFile file, long position, CorruptRecordException why) {
        if (why instanceof ArchivedRecordException archived && archived.isBeingFetched()) return;
        if (file.isArchived()) scrub.suspect(file);
        else if (reader(file).mayHold(position)) unreadable(file, why);
    }

    /// Marks the file as damaged after a read from it has failed.
    void unreadable(KeptFile file, IOException why) {
        context.meter().add(StorageMetric.KEPT_RECORDS_DAMAGED, 1);
        damage.found(file, String.valueOf(why.getMessage()));
    }

    @Override
    public void close() {
        context.lane().close();
        cache.close();
    }
}
