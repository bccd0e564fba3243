// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.OlderRecords;
import io.trijet.storage.SectorSalvage;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import io.trijet.storage.index.OlderKeys;
import io.trijet.storage.index.OlderMessages;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.function.ToLongFunction;

/// The messages of topics with a longer retention than the log, in the files of `kept/`.
///
/// Owned by the shard's lane. The files cover ranges of the log, oldest first and without overlap: a newer file takes
/// precedence, so a range may be rewritten after a crash. A file with a newer one in the middle of its range is listed
/// twice, for the part before and the part after.
public final class KeptMessages implements OlderRecords, AutoCloseable {
    static final String DIRECTORY = "kept";
    private static final String FILE_NAME = "[0-9]{20}";
    /// The name of the marker file that exists while messages are missing locally and must be fetched from another
    /// replica.
    private static final String INCOMPLETE = "incomplete";
    /// The maximum number of open files. Other files are reopened when they are read.
    private static final Tunable MAX_OPEN = new Tunable("KeptMessages.MAX_OPEN", 16, 1);

    private final StorageContext context;
    private final Disk disk;
    private final KeyReader keyReader;
    private final ArrayList<KeptFile> files = new ArrayList<>();
    private final KeptQueues queues = new KeptQueues(this);
    private final KeptDamage damage;
    private final KeptScrub scrub;
    private final PeerCopies peerCopies;
    private final ArrayList<KeptFile> open = new ArrayList<>();
    private long nextSequence;
    private long bytes;
    private boolean isIncomplete;
    private ArchivedRecords archive = ArchivedRecords.NONE;
    /// True if compaction must rewrite every file that a newer file has partly replaced, because such a file cannot
    /// be archived.
    private boolean rewritesTrimmedFiles;

    private KeptMessages(StorageContext context, KeyReader keyReader) throws IOException {
        this.context = context;
        this.disk = context.disk().directory(DIRECTORY);
        this.keyReader = keyReader;
        damage = new KeptDamage(context, disk, files);
        scrub = new KeptScrub(context.clock(), this);
        peerCopies = new PeerCopies(disk);
        isIncomplete = disk.exists(INCOMPLETE);
    }

    /// Opens the shard's `kept/` directory without the ability to index message keys, which is sufficient for
    /// sending and receiving files.
    public static KeptMessages open(StorageContext context) throws IOException {
        return open(context, KeyReader.NONE);
    }

    /// Opens the shard's kept files (messages retained beyond the commit log). `keyReader` extracts the keys by
    /// which messages can be searched.
    public static KeptMessages open(StorageContext context, KeyReader keyReader) throws IOException {
        var kept = new KeptMessages(context, keyReader);
        kept.openAll();
        return kept;
    }

    private void openAll() throws IOException {
        disk.delete(KeptDraft.NAME);
        disk.delete(KeptExchange.NAME);
        var unopened = new ArrayList<String>();
        for (var name : disk.names()) {
            if (isTemporary(name)) disk.delete(name);
            if (!name.matches(FILE_NAME)) continue;
            nextSequence = Long.parseLong(name) + 1;
            var file = KeptFile.open(disk, name, context.tuning());
            if (file.isPresent()) add(file.get());
            else unopened.add(name);
        }
        for (var name : unopened) deleteIfReplaced(name);
        damage.recover();
        measure();
    }

    private static boolean isTemporary(String name) {
        return name.equals(ArchivedIndex.NAME)
                || name.equals(ArchiveBlockCache.NAME)
                || name.startsWith(PeerCopies.PREFIX);
    }

    /// Handles a file that cannot be opened: deletes it if newer files cover its range, and otherwise throws. A
    /// power failure right after a repair can undo the deletion of the damaged original.
    private void deleteIfReplaced(String name) throws IOException {
        var shape = KeptFile.frame(disk, name);
        if (shape.isEmpty() || !isCoveredByNewer(shape.get(), name))
            throw new IOException("the file " + DIRECTORY + "/" + name
                    + " is damaged; it holds messages of topics with a longer retention than the log. "
                    + DataDirectory.REPLACEMENT);
        disk.delete(name);
    }

    private boolean isCoveredByNewer(KeptShape shape, String name) {
        long position = shape.from();
        while (position < shape.to()) {
            var newer = fileAt(position).filter(file -> file.name().compareTo(name) > 0);
            if (newer.isEmpty()) return false;
            position = newer.get().to();
        }
        return true;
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
            disk.delete(INCOMPLETE);
            disk.fsyncNames();
        }
        isIncomplete = now;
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

    PeerCopies peerCopies() {
        return peerCopies;
    }

    /// Returns the checksum of an archived file's index, if the archive is known to have the file.
    OptionalInt indexChecksum(KeptFile file) {
        return file.isArchived() ? archive.indexChecksum(file) : OptionalInt.empty();
    }

    /// Returns the index that finds messages by queue and offset.
    public OlderMessages queues() {
        return queues;
    }

    public boolean isEmpty() {
        return files.isEmpty();
    }

    /// Returns the index that finds messages by key.
    public OlderKeys keys() {
        return new KeptKeySearch(this);
    }

    /// Allocates the name of the next file, which sorts after all others.
    String nextName() {
        return String.format("%020d", nextSequence++);
    }

    /// Opens a file that this process has just written. Damage in it means that the disk has failed.
    KeptFile openWritten(String name) throws IOException {
        return KeptFile.open(disk, name, tuning())
                .orElseThrow(() -> new IOException(DIRECTORY + "/" + name + " differs from what was written"));
    }

    List<KeptFile> files() {
        return files;
    }

    /// Adds a new, durable file. Where its log range overlaps those of existing files, it replaces their content.
    void add(KeptFile file) throws IOException {
        add(file, file.from());
    }

    void add(KeptFile file, long from) throws IOException {
        long to = file.to();
        for (var other : List.copyOf(files)) {
            if (other.to() <= from || other.from() >= to) continue;
            use(other);
            if (other.from() >= from && other.to() <= to) remove(other, true);
            else if (other.from() >= from) other.trimBelow(to, why -> unreadable(other, why));
            else if (other.to() <= to) other.trimTo(from, why -> unreadable(other, why));
            else split(other, from, to);
        }
        insert(file);
        measure();
    }

    /// Splits `file` into the parts before and after the log range `[from, to)`, which a new file covers. This can
    /// be necessary for a file from another replica, because replicas choose different file boundaries.
    private void split(KeptFile file, long from, long to) {
        var rest = file.copy();
        file.trimTo(from, why -> unreadable(file, why));
        use(rest);
        rest.trimBelow(to, why -> unreadable(file, why));
        insert(rest);
    }

    private void insert(KeptFile file) {
        files.add(lastFrom(file.from()) + 1, file);
        queues.add(file);
    }

    /// Removes a file from the list, and deletes it from disk unless another part of it is still listed.
    /// `isReplaced` is true if a newer file holds its messages. The deletion needs no fsync: a file that reappears
    /// after a power failure is deleted again.
    private void remove(KeptFile file, boolean isReplaced) throws IOException {
        files.remove(file);
        open.remove(file);
        file.closeFile();
        queues.remove(file);
        scrub.forget(file);
        if (files.stream().anyMatch(other -> other.name().equals(file.name()))) return;
        disk.delete(file.name());
        damage.deleted(file, isReplaced);
    }

    /// Deletes the files whose messages have all expired, given each topic's start position in `starts`. Returns
    /// the number of files deleted.
    public int deleteBelow(SortedMap<String, Long> starts) throws IOException {
        var gone = files.stream()
                .filter(file -> !isServed(file, starts) && !(file.isArchived() && archive.isListed(file)))
                .toList();
        delete(gone);
        return gone.size();
    }

    /// Returns true if the file may contain an unexpired message, according to the topics' start positions in
    /// `starts`. An archived file can only be deleted as a whole, so even the parts that newer files have replaced
    /// are considered.
    static boolean isServed(KeptFile file, SortedMap<String, Long> starts) {
        long end = file.isArchived() ? file.shape().to() : file.to();
        return file.extents().stream().anyMatch(extent -> {
            var start = starts.get(extent.queue().topic());
            return start != null && start < end;
        });
    }

    /// Deletes files whose messages are no longer served.
    void delete(List<KeptFile> gone) throws IOException {
        for (var file : gone) remove(file, false);
        if (!gone.isEmpty()) measure();
    }

    /// Returns the log position at which this replica's files end. The result also identifies the last record of
    /// the newest file that is neither archived nor damaged, so that a peer can compare histories. Returns
    /// `KeptPoint.NOTHING` if that record turns out to be corrupt.
    KeptPoint point() {
        if (files.isEmpty()) return KeptPoint.NOTHING;
        long end = files.getLast().to();
        int number = files.size() - 1;
        while (number >= 0 && (files.get(number).isArchived() || damage.has(files.get(number)))) number--;
        if (number < 0) return new KeptPoint(end, -1, 0);
        try {
            long record = lastRecord(files.get(number));
            return new KeptPoint(end, record, RecordLayout.crc(files.get(number).record(record, archive), 0));
        } catch (IOException e) {
            unreadable(files.get(number), e);
            return KeptPoint.NOTHING;
        }
    }

    /// Returns the position of the file's last record; -1 if there is none.
    long lastRecord(KeptFile file) throws IOException {
        use(file);
        return file.lastRecord();
    }

    /// Returns the file whose range contains `position`.
    Optional<KeptFile> fileAt(long position) {
        int number = fileOf(position);
        return number < 0 ? Optional.empty() : Optional.of(files.get(number));
    }

    /// Returns true if the record at `position` is archived and cannot be read yet.
    boolean isAwaited(long position) {
        if (fileAt(position).filter(KeptFile::isArchived).isEmpty()) return false;
        try {
            record(position);
            return false;
        } catch (CorruptRecordException e) {
            return e instanceof ArchivedRecordException;
        }
    }

    /// Reads a chunk of a file to send to another replica. Damaged files are sent too: the receiver detects the
    /// damage and may need the intact parts. Returns empty for the damaged index of an archived file, which a
    /// receiver cannot always verify.
    Optional<MemorySegment> piece(KeptFile file, long offset, int maxBytes) {
        use(file);
        var piece = MemorySegment.ofArray(new byte[(int) Math.min(maxBytes, file.bytes() - offset)]);
        SectorSalvage.read(file::read, offset, piece);
        scrub.sending(file, offset, piece);
        return damage.has(file) && indexChecksum(file).isPresent() ? Optional.empty() : Optional.of(piece);
    }

    /// Durably deletes all files. Deletes the newest first so that a crash leaves no gap, because fetching from
    /// other replicas resumes after the last file.
    void clear() throws IOException {
        while (!files.isEmpty()) {
            delete(List.of(files.getLast()));
            disk.fsyncNames();
        }
    }

    /// Returns the usage of each file, for compaction. `minOffset` supplies the first served offset of each queue.
    List<KeptCompactionRule.Load> loads(ToLongFunction<QueueKey> minOffset) {
        var loads = new ArrayList<KeptCompactionRule.Load>(files.size());
        for (var file : files) {
            if (file.isArchived() || damage.has(file)) {
                loads.add(KeptCompactionRule.Load.UNTOUCHED);
                continue;
            }
            long served = 0;
            for (var extent : file.extents()) served += extent.bytesFrom(minOffset.applyAsLong(extent.queue()));
            loads.add(new KeptCompactionRule.Load(
                    file.dataBytes(),
                    served,
                    file.shape().entries(),
                    file.shape().keys(),
                    file.hasKeys() && !(rewritesTrimmedFiles && file.isTrimmed())));
        }
        return loads;
    }

    /// Returns the total size of the local files.
    public long bytes() {
        return bytes;
    }

    private void measure() {
        bytes = 0;
        long archived = 0;
        var trimmedNames = new HashSet<String>();
        for (var file : files) {
            // A split file is listed once for each part.
            if (file.isTrimmed() && !trimmedNames.add(file.name())) continue;
            bytes += file.bytes();
            if (file.isArchived()) archived += file.dataBytes();
        }
        context.meter().set(StorageMetric.KEPT_BYTES, bytes);
        context.meter().set(StorageMetric.ARCHIVED_BYTES, archived);
    }

    // ---- records

    @Override
    public boolean holds(long position) {
        int number = fileOf(position);
        if (number < 0) return false;
        var file = files.get(number);
        use(file);
        if (file.mayHold(position)) return true;
        if (file.isArchived()) scrub.suspect(file);
        return false;
    }

    @Override
    public MemorySegment record(long position) throws CorruptRecordException {
        int number = fileOf(position);
        if (number < 0) throw new CorruptRecordException(position, "it is not among the kept records");
        var file = files.get(number);
        try {
            use(file);
            return file.record(position, archive);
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
        else if (file.mayHold(position)) unreadable(file, why);
    }

    /// Marks the file as damaged after a read from it has failed.
    void unreadable(KeptFile file, IOException why) {
        context.meter().add(StorageMetric.KEPT_RECORDS_DAMAGED, 1);
        damage.found(file, String.valueOf(why.getMessage()));
    }

    /// Returns the index of the file whose range contains `position`, or -1 if there is none.
    private int fileOf(long position) {
        int number = lastFrom(position);
        return number >= 0 && position < files.get(number).to() ? number : -1;
    }

    /// Returns the last file that starts below `position`, ready for reading.
    Optional<KeptFile> lastBelow(long position) {
        int number = lastFrom(position - 1);
        if (number < 0) return Optional.empty();
        use(files.get(number));
        return Optional.of(files.get(number));
    }

    /// Returns the index of the last file that starts at or below `position`, or -1 if there is none.
    private int lastFrom(long position) {
        int low = -1;
        int high = files.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >> 1;
            if (files.get(middle).from() <= position) low = middle;
            else high = middle - 1;
        }
        return low;
    }

    /// Registers a file that is about to be read. If too many files are open, closes the one that was opened first.
    void use(KeptFile file) {
        if (file.isOpen()) return;
        open.remove(file);
        open.add(file);
        if (open.size() > context.tuned(MAX_OPEN)) open.removeFirst().closeFile();
    }

    @Override
    public void close() {
        open.forEach(KeptFile::closeFile);
        open.clear();
    }
}
