// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Writes the kept files of a backup into the directory of a shard that is being restored. Blocking.
///
/// The new cluster assigns the positions and queue offsets from the end of its log on, so no kept record may lie there.
public final class KeptRestore {
    private static final Tunable PIECE_BYTES = new Tunable("KeptRestore.PIECE_BYTES", 1 << 20, 256);

    private final Disk backup;
    private final Disk target;
    private final KeyReader keyReader;
    private final Tuning tuning;
    private boolean needsArchive;

    /// A message's queue, offset and index entry, as read from a backup file.
    private record Message(QueueKey queue, long queueOffset, QueueEntry entry) {}

    /// Prepares a restore from `backup` into `shard`. Both are shard directories, and `backup` is only read.
    public KeptRestore(Disk backup, Disk shard, KeyReader keyReader, Tuning tuning) throws IOException {
        this.tuning = tuning;
        this.backup = backup;
        this.target = shard.directory(KeptBackup.DIRECTORY);
        this.keyReader = keyReader;
    }

    /// Returns true if the messages of any restored file are only in the archive.
    public boolean needsArchive() {
        return needsArchive;
    }

    /// Durably replaces the shard's kept files (messages retained beyond the commit log) with files from the
    /// backup. `numbers` lists the backup's files; only those needed for a restored log spanning `[start, end)` are
    /// copied. Throws `DamagedFileException` if a file is missing or corrupt.
    public void write(List<Long> numbers, long start, long end) throws IOException {
        for (var name : target.names()) target.delete(name);
        for (long number : numbers) {
            var source = backup.directory(KeptBackup.DIRECTORY);
            var file = KeptBackup.file(source, number);
            if (file.from() >= start) continue;
            if (!KeptBackup.isSound(source, file)) throw new KeptBackup.DamagedFileException(file.name(), "is damaged");
            if (file.to() <= end) copy(source, file.name());
            else copyBelow(file, start);
            needsArchive |= file.isArchived();
        }
        target.fsyncNames();
    }

    private void copy(Disk source, String name) throws IOException {
        try (var read = source.open(name);
                var written = target.create(name, 0)) {
            var piece = MemorySegment.ofArray(new byte[(int) Math.min(read.size(), tuning.get(PIECE_BYTES))]);
            for (long at = 0; at < read.size(); at += piece.byteSize()) {
                var bytes = piece.asSlice(0, Math.min(piece.byteSize(), read.size() - at));
                read.read(at, bytes);
                written.write(at, bytes);
            }
            written.fsync();
        }
    }

    /// Copies only the file's records below `position`. A backup by an earlier version may contain a file that
    /// extends beyond its log.
    private void copyBelow(KeptReader file, long position) throws IOException {
        var draft = new KeptDraft(target, file.from(), keyReader, tuning);
        long record = -1;
        for (var message : messagesBelow(file, position)) {
            if (message.entry.record() != record) {
                record = message.entry.record();
                draft.record(record, file.record(record, ArchivedRecords.NONE));
            }
            draft.message(message.queue, message.queueOffset, message.entry);
        }
        file.closeFile();
        while (draft.writeKeys()) {
            // Each call writes one batch of keys.
        }
        try (var written = draft.end(position)) {
            written.fsync();
        }
        if (record >= 0) target.rename(KeptDraft.NAME, file.name());
    }

    /// Returns the file's messages below `position`, in log order.
    private static List<Message> messagesBelow(KeptReader file, long position) throws IOException {
        var messages = new ArrayList<Message>();
        for (var extent : file.table().extents()) {
            var entries = new ArrayList<QueueEntry>();
            extent.read(
                    file,
                    extent.firstOffset(),
                    (int) (extent.firstAtOrAbove(file, position) - extent.firstOffset()),
                    entries);
            for (int i = 0; i < entries.size(); i++)
                messages.add(new Message(extent.queue(), extent.firstOffset() + i, entries.get(i)));
        }
        messages.sort(Comparator.comparingLong(message -> message.entry.position()));
        return messages;
    }
}
