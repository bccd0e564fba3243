// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.environment.Disk;
import io.trijet.environment.Tuning;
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
    private final List<KeptFile> copies = new ArrayList<>();

    PeerCopies(Disk disk) {
        this.disk = disk;
    }

    /// Renames a file received from another replica and makes it available for repairs. Deletes it if it cannot be
    /// opened.
    void add(String name) throws IOException {
        var own = PREFIX + copies.size();
        disk.rename(name, own);
        var copy = KeptFile.open(disk, own, Tuning.STANDARD);
        if (copy.isPresent()) copies.add(copy.get());
        else disk.delete(own);
    }

    void clear() throws IOException {
        for (var copy : copies) disk.delete(copy.name());
        copies.clear();
    }

    /// Returns the verified record that contains `position`, from the first copy in which it is intact.
    Optional<MemorySegment> record(long position) {
        for (var copy : copies) {
            if (position < copy.from() || position >= copy.to()) continue;
            var found = read(copy, () -> copy.record(position, ArchivedRecords.NONE));
            if (found.isPresent()) return found;
        }
        return Optional.empty();
    }

    /// Looks up a message's index entry in the files fetched from other replicas. Used when the entry is corrupt in
    /// the local file, `damaged`.
    Optional<QueueEntry> entry(KeptFile damaged, QueueKey queue, long queueOffset) {
        var shape = damaged.shape();
        for (var copy : copies) {
            for (var extent : copy.extents()) {
                if (!extent.queue().equals(queue) || !extent.has(queueOffset)) continue;
                // A topic that was deleted and created again may have the same offset elsewhere in the
                // log.
                var found = read(copy, () -> extent.entry(queueOffset))
                        .filter(entry -> shape.from() <= entry.record() && entry.record() < shape.to());
                if (found.isPresent()) return found;
            }
        }
        return Optional.empty();
    }

    private interface Reading<T> {
        T read() throws IOException;
    }

    /// Reads from a copy and then closes it. Returns empty if the requested data is corrupt in this copy too.
    private static <T> Optional<T> read(KeptFile copy, Reading<T> reading) {
        try {
            return Optional.of(reading.read());
        } catch (IOException _) {
            return Optional.empty();
        } finally {
            copy.closeFile();
        }
    }
}
