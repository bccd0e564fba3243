// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Kept files fetched from other replicas for a repair. Data that cannot be read from a damaged file is read from them.
///
/// They never replace a file: they may cover a different range, have other topics, or be damaged themselves. Each
/// record and each index entry has its own checksum, so one intact copy of each is enough. They are temporary, and are
/// deleted at startup.
///
/// Owned by the shard's lane.
final class PeerCopies {
    /// The name prefix of the files fetched from other replicas for a repair.
    static final String PREFIX = "peer-";

    private final Disk disk;
    private final KeptDirectory directory;
    private final List<Copy> copies = new ArrayList<>();
    private long addedCount;

    private record Copy(KeptReader file, KeptTable table) {}

    PeerCopies(Disk disk, KeptDirectory directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /// Renames a file received from another replica and makes it available for repairs.
    void add(String name, KeptHeader header) throws IOException {
        var own = PREFIX + addedCount++;
        disk.rename(name, own);
        copies.add(new Copy(header.reader(disk, own), header.table()));
    }

    void clear() {
        for (var copy : copies) directory.delete(copy.file.name());
        copies.clear();
    }

    /// Returns the verified record that contains `position`, from the first copy in which it is intact.
    Optional<MemorySegment> record(long position) {
        for (var copy : copies) {
            if (position < copy.file.from() || position >= copy.file.to()) continue;
            var found = read(copy, () -> copy.file.record(position, ArchivedRecords.NONE));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    /// Looks up an index entry that cannot be read locally. Files below `topicStart` are ignored, because a topic
    /// that was deleted and created again may have the same offset there.
    Optional<QueueEntry> entry(QueueKey queue, long queueOffset, long topicStart) {
        for (var copy : copies) {
            if (copy.file.to() <= topicStart) continue;
            var found = copy.table
                    .find(queue)
                    .filter(extent -> extent.has(queueOffset))
                    .flatMap(extent -> read(copy, () -> extent.entry(copy.file, queueOffset)));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    /// Returns the offset after the queue's last message below `position`, if a copy that reaches that position has
    /// the queue.
    Optional<Long> endBelow(QueueKey queue, long position) {
        for (var copy : copies) {
            if (position <= copy.file.from() || position > copy.file.to()) continue;
            var found = copy.table
                    .find(queue)
                    .flatMap(extent -> read(copy, () -> extent.firstAtOrAbove(copy.file, position)));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    /// Returns the offset after the queue's last message that the copies show to lie below `position`, or 0 if they
    /// have none.
    long provenBelow(QueueKey queue, long position) {
        long end = 0;
        for (var copy : copies) {
            var extent = copy.table.find(queue).orElse(null);
            if (extent == null || copy.file.to() <= position) continue;
            long offset =
                    read(copy, () -> extent.firstAtOrAbove(copy.file, position)).orElse(0L);
            if (offset > extent.firstOffset()) end = Math.max(end, offset);
        }
        return end;
    }

    private interface Reading<T> {
        T read() throws IOException;
    }

    /// Reads from a copy and then closes it. Returns empty if the requested data is corrupt in this copy too.
    private static <T> Optional<T> read(Copy copy, Reading<T> reading) {
        try {
            return Optional.of(reading.read());
        } catch (IOException _) {
            return Optional.empty();
        } finally {
            copy.file.closeFile();
        }
    }
}
