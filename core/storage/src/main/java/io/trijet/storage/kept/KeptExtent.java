// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.QueueTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Consecutive messages of one queue in one kept file. Owned by that file.
final class KeptExtent {
    /// The maximum number of corrupt entries that a search skips to find an intact one; enough to skip a whole disk
    /// page.
    private static final int MAX_SKIPPED = 256;

    private final KeptFile file;
    private final QueueTable.Line line;
    private long firstOffset;
    private long end;

    KeptExtent(KeptFile file, QueueTable.Line line) {
        this.file = file;
        this.line = line;
        this.firstOffset = line.firstOffset();
        this.end = line.firstOffset() + line.count();
    }

    /// Returns a copy of this extent that belongs to `other`, a copy of its file.
    KeptExtent copyIn(KeptFile other) {
        var copy = new KeptExtent(other, line);
        copy.firstOffset = firstOffset;
        copy.end = end;
        return copy;
    }

    /// Estimates the total size of the messages from `queueOffset` on, using their average size. Despite its name,
    /// `line.checksum()` holds the size of all the messages in this file format.
    long bytesFrom(long queueOffset) {
        long left = Math.clamp(end - queueOffset, 0, end - firstOffset);
        return left == 0 ? 0 : line.checksum() * left / line.count();
    }

    KeptFile file() {
        return file;
    }

    QueueKey queue() {
        return line.key();
    }

    long firstOffset() {
        return firstOffset;
    }

    /// Returns the offset after the extent's last message.
    long end() {
        return end;
    }

    boolean has(long queueOffset) {
        return firstOffset <= queueOffset && queueOffset < end;
    }

    /// Adds up to `maxCount` entries, starting at `queueOffset`, to `found`.
    void read(long queueOffset, int maxCount, List<QueueEntry> found) throws IOException {
        int wanted = (int) Math.min(maxCount, end() - queueOffset);
        if (wanted > 0) file.entries(line.firstEntry() + queueOffset - line.firstOffset(), queueOffset, wanted, found);
    }

    QueueEntry entry(long queueOffset) throws IOException {
        var found = new ArrayList<QueueEntry>(1);
        read(queueOffset, 1, found);
        return found.getFirst();
    }

    /// The result of searching a queue for a log position. Offsets before `low` lie below the position, and offsets
    /// from `high` on lie at or above it. `low` equals `high` unless corrupt index entries hide the exact boundary.
    record Boundary(long low, long high) {}

    /// Finds the offsets at which `position` divides this extent. `damaged` receives the first read failure.
    Boundary boundary(long position, Consumer<IOException> damaged) {
        if (file.from() >= position) return new Boundary(firstOffset, firstOffset);
        if (file.to() <= position) return new Boundary(end, end);
        try {
            long offset = firstAtOrAbove(position);
            return new Boundary(offset, offset);
        } catch (IOException e) {
            damaged.accept(e);
            return new Boundary(afterLastSoundBelow(position), firstSoundAtOrAbove(position));
        }
    }

    /// Returns the first offset whose record is at or above `position`, or the extent's end if there is none.
    /// Throws on a corrupt entry.
    long firstAtOrAbove(long position) throws IOException {
        long low = firstOffset;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (entry(middle).record() < position) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private long afterLastSoundBelow(long position) {
        long low = firstOffset;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            var sound = nextSound(middle, 1, high - middle).filter(probe -> probe.record < position);
            if (sound.isPresent()) low = sound.get().queueOffset + 1;
            else high = middle;
        }
        return low;
    }

    private long firstSoundAtOrAbove(long position) {
        long low = firstOffset;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            var sound = nextSound(middle, -1, middle + 1 - low).filter(probe -> probe.record >= position);
            if (sound.isPresent()) high = sound.get().queueOffset;
            else low = middle + 1;
        }
        return high;
    }

    private record Probe(long queueOffset, long record) {}

    /// Returns the first intact entry among `count` entries, starting at `queueOffset` and moving in `direction` (1
    /// or -1).
    private Optional<Probe> nextSound(long queueOffset, int direction, long count) {
        for (long i = 0; i < Math.min(count, MAX_SKIPPED); i++) {
            long offset = queueOffset + i * direction;
            try {
                return Optional.of(new Probe(offset, entry(offset).record()));
            } catch (IOException _) {
                // The caller has reported the damage.
            }
        }
        return Optional.empty();
    }

    /// Drops the messages at or above the log position `position`, because another file now holds them. Keeps a
    /// message if its position is uncertain because its index entry is corrupt.
    void trimTo(long position, Consumer<IOException> damaged) {
        end = boundary(position, damaged).high;
    }

    /// Drops the messages below the log position `position`, because another file now holds them. Keeps a message
    /// if its position is uncertain because its index entry is corrupt.
    void trimBelow(long position, Consumer<IOException> damaged) {
        firstOffset = boundary(position, damaged).low;
    }

    /// Trims this extent so that its queue offsets do not overlap those of `other`, which comes from a different
    /// range of the log.
    void trimOverlapWith(KeptExtent other) {
        if (other.file.from() < file.from()) firstOffset = Math.clamp(other.end, firstOffset, end);
        else end = Math.clamp(other.firstOffset, firstOffset, end);
    }
}
