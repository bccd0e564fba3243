// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.storage.DataDirectory;
import io.trijet.storage.StartupProgress;
import io.trijet.storage.StorageContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Set;
import java.util.regex.Pattern;

/// Lists the files of `kept/` at startup, and deletes what the previous process left behind. Blocking.
///
/// It reads the end of each file once, while the I/O threads fetch those of the following files.
final class KeptRecovery {
    private static final Pattern CLEARED_NAME =
            Pattern.compile(KeptDirectory.CLEARED + KeptDirectory.FILE_NAME.pattern());
    private static final Set<String> TEMPORARY =
            Set.of(KeptDraft.NAME, KeptExchange.NAME, ArchivedIndex.NAME, ArchiveBlockCache.NAME);
    private static final Tunable AHEAD_FILES = new Tunable("KeptRecovery.AHEAD_FILES", 16, 1);
    private static final int SLACK_BYTES = 4096;

    private final StorageContext context;
    private final KeptMessages kept;
    private final Disk disk;
    /// The size of the last table, from which those of the next files are estimated.
    private long tableBytes;

    KeptRecovery(StorageContext context, KeptMessages kept) {
        this.context = context;
        this.kept = kept;
        disk = kept.disk();
    }

    void run() throws IOException {
        // The previous process may have named a file without an fsync. That name must be durable before the files
        // that it replaces are deleted.
        if (!disk.names().isEmpty()) disk.fsyncNames();
        for (var name : disk.names()) {
            if (isTemporary(name)) disk.delete(name);
            else if (CLEARED_NAME.matcher(name).matches()) finishClearing(name);
        }
        var names = kept.directory().fileNames();
        var unopened = new ArrayList<String>();
        var progress = new StartupProgress(context.clock(), "opening kept files", names.size(), "files");
        int ahead = context.tuned(AHEAD_FILES);
        for (int i = 0; i < names.size(); i++) {
            // A file is prefetched twice: first its metadata, then its end.
            if (i + 2 * ahead < names.size()) prefetch(names.get(i + 2 * ahead));
            if (i + ahead < names.size()) prefetch(names.get(i + ahead));
            if (!open(names.get(i))) unopened.add(names.get(i));
            progress.advance(1);
        }
        for (var name : unopened) deleteIfReplaced(name);
        kept.damage().recover();
    }

    private static boolean isTemporary(String name) {
        return TEMPORARY.contains(name)
                || name.startsWith(PeerCopies.PREFIX)
                || name.startsWith(KeptDirectory.DISCARDED);
    }

    private void finishClearing(String marker) throws IOException {
        var below = marker.substring(KeptDirectory.CLEARED.length());
        var obsolete = kept.directory().fileNames().stream()
                .filter(name -> name.compareTo(below) < 0)
                .toList();
        var progress = new StartupProgress(context.clock(), "deleting kept files", obsolete.size(), "files");
        for (var name : obsolete.reversed()) {
            disk.delete(name);
            progress.advance(1);
        }
        disk.fsyncNames();
        disk.delete(marker);
        disk.fsyncNames();
    }

    private void prefetch(String name) {
        try {
            Job.readOrPrefetch(context.lane(), ReadPriority.CLIENT, () -> {
                try (var file = disk.open(name)) {
                    long bytes = Math.min(file.size(), tableBytes + SLACK_BYTES);
                    return KeptReader.read(file, file.size() - bytes, bytes);
                }
            });
        } catch (IOException _) {
            // Opening the file reports the error, if it matters.
        }
    }

    private boolean open(String name) throws IOException {
        long sequence = Long.parseLong(name);
        kept.directory().continueAt(sequence + 1);
        var header = KeptHeader.read(disk, name);
        if (header.isEmpty()) return false;
        var shape = header.get().shape();
        tableBytes = shape.tableBytes();
        for (var replaced : kept.list(sequence, header.get(), shape.from())) disk.delete(replaced.name());
        return true;
    }

    /// Handles a file that cannot be opened: deletes it if newer files cover its range, and otherwise throws. A
    /// power failure right after a repair can undo the deletion of the damaged original.
    private void deleteIfReplaced(String name) throws IOException {
        var shape = KeptHeader.frame(disk, name);
        if (shape.isEmpty() || !isCoveredByNewer(shape.get(), name))
            throw new IOException("the file " + KeptMessages.DIRECTORY + "/" + name
                    + " is damaged; it holds messages of topics with a longer retention than the log. "
                    + DataDirectory.REPLACEMENT);
        disk.delete(name);
    }

    private boolean isCoveredByNewer(KeptShape shape, String name) {
        long position = shape.from();
        while (position < shape.to()) {
            var newer = kept.fileAt(position).filter(file -> file.name().compareTo(name) > 0);
            if (newer.isEmpty()) return false;
            position = newer.get().to();
        }
        return true;
    }
}
