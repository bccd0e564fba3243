// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.environment.DiskPurpose;
import io.trijet.storage.record.CorruptRecordException;
import io.trijet.storage.record.RecordLayout;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/// The kept files of one shard in a backup directory. For synchronous commands: each call blocks, and is durable on
/// return.
///
/// A file of the last complete backup stays on the disk even if a newer one replaces it, until `deleteAllBut`: that
/// backup must remain restorable until the next one is complete.
public final class KeptBackup {
    static final String DIRECTORY = "kept";
    private static final String FILE_NAME = "[0-9]{20}";
    private static final long NO_FILE = -1;

    /// The maximum number of attempts to fetch an intact copy of a file. Each may be served by a different node.
    private static final int MAX_ATTEMPTS = 3;

    /// A running cluster that supplies the kept files (messages retained beyond the commit log) to back up.
    public interface Source {
        KeptFetchResponse fetch(KeptFetchRequest request) throws IOException;
    }

    /// Thrown if one of a backup's files in `kept/` is missing or corrupt.
    public static final class DamagedFileException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedFileException(String name, String fault) {
            super("the file " + DIRECTORY + "/" + name + " " + fault);
        }
    }

    private final Disk disk;
    private final Set<Long> ofLastBackup;

    /// The backup's files, in ascending order of start position. Where two overlap, the later one takes precedence.
    private final List<KeptReader> files = new ArrayList<>();

    private long nextNumber;

    private KeptBackup(Disk disk, Set<Long> ofLastBackup) {
        this.disk = disk;
        this.ofLastBackup = ofLastBackup;
    }

    /// Opens the files that earlier backups, complete or interrupted, left in a shard's directory.
    public static KeptBackup open(Disk shard, Collection<Long> ofLastBackup) throws IOException {
        var backup = new KeptBackup(shard.directory(DIRECTORY), Set.copyOf(ofLastBackup));
        var numbers = new TreeSet<>(numbersIn(shard));
        numbers.addAll(ofLastBackup);
        for (long number : numbers) {
            backup.add(file(backup.disk, number));
            backup.nextNumber = number + 1;
        }
        return backup;
    }

    /// Returns the sequence numbers of the files in a shard's `kept/` directory, without modifying the directory.
    public static List<Long> numbersIn(Disk shard) throws IOException {
        if (!shard.hasDirectory(DIRECTORY)) return List.of();
        return shard.directory(DIRECTORY).names().stream()
                .filter(name -> name.matches(FILE_NAME))
                .map(Long::valueOf)
                .toList();
    }

    static KeptReader file(Disk disk, long number) throws IOException {
        var name = KeptFile.name(number);
        if (!disk.exists(name)) throw new DamagedFileException(name, "is missing");
        return KeptReader.open(disk, name).orElseThrow(() -> new DamagedFileException(name, "is damaged"));
    }

    /// Returns the sequence numbers of the files that belong to the backup in progress.
    public List<Long> numbers() {
        return files.stream().map(KeptReader::sequence).toList();
    }

    /// Returns the log position at which the last file ends, or 0 if there are no files.
    public long end() {
        return files.isEmpty() ? 0 : files.getLast().to();
    }

    /// Returns the size of the messages that are only in the archive. The backup contains just their index.
    public long archivedBytes() {
        return files.stream()
                .filter(KeptReader::isArchived)
                .mapToLong(KeptReader::dataBytes)
                .sum();
    }

    /// Downloads the kept files (messages retained beyond the commit log) that the backup lacks, up to log position
    /// `until`. `copied` receives the size of each new file.
    ///
    /// Starts with the range of the backup's last file, because the cluster may have rewritten that file with more
    /// messages.
    public void copy(Source source, long until, LongConsumer copied) throws IOException {
        var point = resumePoint();
        int attempts = 0;
        while (point.end() < until) {
            switch (source.fetch(new KeptFetchRequest(point, until, NO_FILE, 0))) {
                case KeptFetchResponse.Whole _ -> {
                    return;
                }
                // The cluster no longer has the backup's last message, so its files replace all
                // existing ones.
                case KeptFetchResponse.Unknown _ -> {
                    clear();
                    point = KeptPoint.NOTHING;
                }
                case KeptFetchResponse.Piece first -> {
                    if (isLast(first)
                            || download(source, new KeptFetchRequest(point, until, first.file(), 0), first, copied)) {
                        point = new KeptPoint(end(), -1, 0);
                        attempts = 0;
                    } else if (++attempts == MAX_ATTEMPTS) {
                        throw new IOException("the kept file after position " + point.end()
                                + " arrived damaged, or changed while it was read, " + MAX_ATTEMPTS
                                + " times: check the node's /health/ready for damage");
                    }
                }
            }
        }
    }

    /// Returns the log position at which the download resumes, with the position and checksum of the backup's last
    /// record. The cluster uses these to verify that the backup has the same log history.
    private KeptPoint resumePoint() throws IOException {
        if (files.isEmpty()) return KeptPoint.NOTHING;
        var last = files.getLast();
        if (last.isArchived()) return new KeptPoint(last.from(), -1, 0);
        try {
            long record = last.lastRecord();
            return new KeptPoint(last.from(), record, RecordLayout.crc(last.record(record, ArchivedRecords.NONE), 0));
        } catch (CorruptRecordException _) {
            // The corrupt file will be copied again.
            return new KeptPoint(last.from(), -1, 0);
        } finally {
            last.closeFile();
        }
    }

    private boolean isLast(KeptFetchResponse.Piece first) throws IOException {
        if (files.isEmpty() || first.bytes().byteSize() < KeptShape.BYTES) return false;
        return KeptShape.decode(first.bytes().asSlice(0, KeptShape.BYTES), first.total())
                        .filter(files.getLast().shape()::equals)
                        .isPresent()
                && isSound(disk, files.getLast());
    }

    /// Downloads one file and adds it to the backup. Returns false if it is corrupt or the source switched to
    /// another file.
    private boolean download(
            Source source, KeptFetchRequest request, KeptFetchResponse.Piece first, LongConsumer copied)
            throws IOException {
        if (!disk.hasRoom(DiskPurpose.RESCUE, first.total()))
            throw new IOException("the destination disk is full: free up space on it");
        disk.delete(KeptExchange.NAME);
        try (var target = disk.create(KeptExchange.NAME, 0)) {
            target.write(0, first.bytes());
            for (long at = first.bytes().byteSize(); at < first.total(); ) {
                var response = source.fetch(new KeptFetchRequest(request.point(), request.until(), request.file(), at));
                if (!(response instanceof KeptFetchResponse.Piece next) || !isNext(first, at, next)) return false;
                target.write(at, next.bytes());
                at += next.bytes().byteSize();
            }
            target.fsync();
        }
        var taken = KeptReader.open(disk, KeptExchange.NAME);
        if (taken.isEmpty() || !isSound(disk, taken.get())) return false;
        disk.rename(KeptExchange.NAME, KeptFile.name(nextNumber));
        disk.fsyncNames();
        add(file(disk, nextNumber++));
        copied.accept(first.total());
        return true;
    }

    private static boolean isNext(KeptFetchResponse.Piece first, long offset, KeptFetchResponse.Piece next) {
        return next.file() == first.file() && next.total() == first.total() && next.offset() == offset;
    }

    /// Reads the whole file and returns true if it is intact. If the file holds only the index of archived
    /// messages, just its header and trailer can be verified here; nodes verify the rest.
    static boolean isSound(Disk disk, KeptReader file) throws IOException {
        var check = new KeptCheck(file.bytes());
        var piece = MemorySegment.ofArray(new byte[(int) Math.min(file.bytes(), 1 << 20)]);
        try (var source = disk.open(file.name())) {
            while (!check.isDone()) {
                var bytes = piece.asSlice(0, Math.min(piece.byteSize(), file.bytes() - check.position()));
                source.read(check.position(), bytes);
                check.add(bytes);
            }
        }
        return check.fault(file.shape(), OptionalInt.empty()).isEmpty();
    }

    private void add(KeptReader file) throws IOException {
        while (!files.isEmpty() && files.getLast().from() >= file.from()) remove(files.getLast());
        files.add(file);
    }

    private void remove(KeptReader file) throws IOException {
        files.remove(file);
        if (!ofLastBackup.contains(file.sequence())) disk.delete(file.name());
    }

    /// Excludes all files from the next backup, because they belong to a history that the cluster has abandoned.
    public void clear() throws IOException {
        truncate(0);
    }

    private void truncate(int count) throws IOException {
        while (files.size() > count) remove(files.getLast());
        disk.fsyncNames();
    }

    /// Removes from the backup the files whose messages have all expired, according to the topics' start positions
    /// in `starts`. Files that extend above `logStart` always stay, because the retention of their messages is not
    /// decided yet.
    public void dropUnserved(SortedMap<String, Long> starts, long logStart) throws IOException {
        for (var file : List.copyOf(files)) if (file.to() <= logStart && !isServed(file, starts)) remove(file);
    }

    private static boolean isServed(KeptReader file, SortedMap<String, Long> starts) throws IOException {
        try {
            return file.table().topics().stream()
                    .anyMatch(topic -> starts.getOrDefault(topic, Long.MAX_VALUE) < file.to());
        } finally {
            file.closeFile();
        }
    }

    /// Checks that each archived file of the backup still has an object in the archive. `listed` holds the existing
    /// objects, keyed by end position.
    ///
    /// If an object is missing, removes its file and all later ones from the backup, so that `copy` fetches them
    /// again, and returns true.
    public boolean dropFromFirstUnlisted(NavigableMap<Long, ArchivedFile> listed) throws IOException {
        for (int i = 0; i < files.size(); i++) {
            var file = files.get(i);
            var object = listed.ceilingEntry(file.to());
            if (!file.isArchived() || (object != null && object.getValue().from() <= file.from())) continue;
            truncate(i);
            return true;
        }
        return false;
    }

    /// Deletes all files in the shard's `kept/` directory except those with the given sequence numbers. Called once
    /// a backup is complete.
    public static void deleteAllBut(Disk shard, Collection<Long> numbers) throws IOException {
        var named = Set.copyOf(numbers);
        for (long number : numbersIn(shard))
            if (!named.contains(number)) shard.directory(DIRECTORY).delete(KeptFile.name(number));
    }
}
