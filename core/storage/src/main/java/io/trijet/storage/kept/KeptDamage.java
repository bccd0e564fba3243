// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.CachedReads;
import io.trijet.environment.Disk;
import io.trijet.storage.DamagedRange;
import io.trijet.storage.StorageContext;
import io.trijet.storage.StorageMetric;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The kept files that are known to be damaged, and the progress of their repair.
///
/// A damaged file is repaired by rewriting it (`MessageKeeper`). If a message in it cannot be read, the repair is
/// *stalled* until copies from another replica have arrived (`PeerCopies`). A file stays damaged until it is replaced
/// or deleted, even across a restart: an empty marker file records that.
///
/// Owned by the shard's lane.
final class KeptDamage {
    private static final Logger LOG = LoggerFactory.getLogger(KeptDamage.class);
    private static final String MARKER = "damaged-";
    /// The retry interval for a repair that is blocked by an unreadable message. A retry can succeed even without
    /// help from other replicas, because the message may have expired meanwhile.
    private static final long RETRY_NANOS = Duration.ofMinutes(10).toNanos();

    private final StorageContext context;
    private final Disk disk;
    private final KeptDirectory directory;
    private final KeptFiles files;
    /// The repair state of each damaged file, keyed by its sequence number.
    private final Map<Long, Mark> marks = new HashMap<>();

    private Runnable whenFound = () -> {};

    private static final class Mark {
        final KeptFile file;
        final String why;
        boolean isStalled;
        long stalledNanos;

        Mark(KeptFile file, String why) {
            this.file = file;
            this.why = why;
        }
    }

    /// Creates a tracker of damage in `files`, a list that the caller keeps up to date.
    KeptDamage(StorageContext context, Disk disk, KeptDirectory directory, KeptFiles files) {
        this.directory = directory;
        this.context = context;
        this.disk = disk;
        this.files = files;
    }

    /// Sets the listener that runs when another file is found damaged.
    void onFound(Runnable listener) {
        whenFound = listener;
    }

    /// Loads the on-disk markers that record which files are damaged. Called at startup, once all files are open.
    void recover() throws IOException {
        var markers = disk.names().stream()
                .filter(name -> name.startsWith(MARKER))
                .collect(Collectors.toCollection(TreeSet::new));
        for (int i = 0; i < files.size() && !markers.isEmpty(); i++)
            if (markers.remove(marker(files.get(i)))) found(files.get(i), "it was found damaged in a previous run");
        for (var stale : markers) disk.delete(stale);
    }

    private static String marker(KeptFile file) {
        return MARKER + file.name();
    }

    void found(KeptFile file, String why) {
        if (has(file) || !files.contains(file)) return;
        marks.put(file.sequence(), new Mark(file, why));
        // An archived file has no local records, so it cannot be rewritten from its own content.
        if (file.isArchived()) stall(file);
        context.meter().add(StorageMetric.DAMAGED_RANGES_FOUND, 1);
        context.meter().set(StorageMetric.KEPT_FILES_DAMAGED, marks.size());
        LOG.error("kept file damaged file={} position={} until={} why={}", file.path(), file.from(), file.to(), why);
        whenFound.run();
        try {
            // The marker is written once, even if the read that found the damage is aborted and repeated.
            CachedReads.blockingStep(() -> {
                if (!disk.exists(marker(file))) disk.replace(marker(file), MemorySegment.ofArray(new byte[0]));
            });
        } catch (IOException e) {
            // After a restart the scrubber finds the damage again.
            LOG.warn("recording the damage of a kept file failed file={} why={}", file.path(), e.toString());
        }
    }

    boolean has(KeptFile file) {
        return marks.containsKey(file.sequence());
    }

    /// Clears the damage marker of a deleted file. `isReplaced` is true if other files hold its messages, and false
    /// if they have expired.
    void deleted(KeptFile file, boolean isReplaced) {
        if (marks.remove(file.sequence()) == null) return;
        directory.delete(marker(file));
        context.meter().set(StorageMetric.KEPT_FILES_DAMAGED, marks.size());
        if (isReplaced) {
            context.meter().add(StorageMetric.DAMAGE_REPAIRED, 1);
            context.meter().add(StorageMetric.KEPT_FILES_REPAIRED, 1);
        }
        LOG.info("damaged kept file {} file={}", isReplaced ? "repaired" : "deleted", file.path());
    }

    /// Returns the oldest damaged file that ends at or below `position` and is due for a rewrite.
    Optional<KeptFile> nextToRewrite(long position) {
        long now = context.clock().nanos();
        return damaged().stream()
                .filter(file -> file.to() <= position)
                .filter(file -> !isStalled(file) || now - mark(file).stalledNanos >= RETRY_NANOS)
                .findFirst();
    }

    /// Marks the file's repair as stalled, because one of its messages cannot be read locally.
    void stall(KeptFile file) {
        if (!has(file)) return;
        mark(file).isStalled = true;
        mark(file).stalledNanos = context.clock().nanos();
    }

    /// Resumes the stalled repairs that overlap the log range `[from, to)`, after another replica's files for that
    /// range have arrived.
    void resume(long from, long to) {
        for (var file : damaged()) if (file.from() < to && from < file.to()) mark(file).isStalled = false;
    }

    boolean isStalled(KeptFile file) {
        return has(file) && mark(file).isStalled;
    }

    private Mark mark(KeptFile file) {
        var mark = marks.get(file.sequence());
        if (mark == null) throw new IllegalStateException(file.path() + " is not damaged");
        return mark;
    }

    /// Returns the damaged files, oldest first.
    List<KeptFile> damaged() {
        if (marks.isEmpty()) return List.of();
        return marks.values().stream()
                .flatMap(mark -> files.partsOf(mark.file).stream())
                .sorted(Comparator.comparingLong(KeptFile::from))
                .toList();
    }

    List<DamagedRange> ranges() {
        return damaged().stream()
                .map(file -> new DamagedRange(file.path(), file.from(), file.to(), mark(file).why))
                .toList();
    }
}
