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

/// The messages `[firstOffset, end)` of one queue in one kept file: all or a part of a line of its table. Immutable.
record KeptExtent(QueueTable.Line line, long firstOffset, long end) {
    /// The maximum number of corrupt entries that a search skips to find an intact one; enough to skip a whole disk
    /// page.
    private static final int MAX_SKIPPED = 256;

    KeptExtent(QueueTable.Line line) {
        this(line, line.firstOffset(), line.firstOffset() + line.count());
    }

    /// Estimates the total size of the messages from `queueOffset` on, using their average size. Despite its name,
    /// `line.checksum()` holds the size of all the messages in this file format.
    long bytesFrom(long queueOffset) {
        long left = Math.clamp(end - queueOffset, 0, end - firstOffset);
        return left == 0 ? 0 : line.checksum() * left / line.count();
    }

    QueueKey queue() {
        return line.key();
    }

    boolean has(long queueOffset) {
        return firstOffset <= queueOffset && queueOffset < end;
    }

    /// Adds up to `maxCount` entries, starting at `queueOffset`, to `found`.
    void read(KeptReader file, long queueOffset, int maxCount, List<QueueEntry> found) throws IOException {
        int wanted = (int) Math.min(maxCount, end() - queueOffset);
        if (wanted > 0) file.entries(line.firstEntry() + queueOffset - line.firstOffset(), queueOffset, wanted, found);
    }

    QueueEntry entry(KeptReader file, long queueOffset) throws IOException {
        var found = new ArrayList<QueueEntry>(1);
        read(file, queueOffset, 1, found);
        return found.getFirst();
    }

    /// The result of searching a queue for a log position. Offsets before `low` lie below the position, and offsets
    /// from `high` on lie at or above it. `low` equals `high` unless corrupt index entries hide the exact boundary.
    record Boundary(long low, long high) {}

    /// Finds the offsets at which `position` divides this extent. `damaged` receives the first read failure.
    Boundary boundary(KeptReader file, long position, Consumer<IOException> damaged) {
        if (file.from() >= position) return new Boundary(firstOffset, firstOffset);
        if (file.to() <= position) return new Boundary(end, end);
        try {
            long offset = firstAtOrAbove(file, position);
            return new Boundary(offset, offset);
        } catch (IOException e) {
            damaged.accept(e);
            return new Boundary(afterLastSoundBelow(file, position), firstSoundAtOrAbove(file, position));
        }
    }

    /// Returns the first offset whose record is at or above `position`, or the extent's end if there is none.
    /// Throws on a corrupt entry.
    long firstAtOrAbove(KeptReader file, long position) throws IOException {
        long low = firstOffset;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (entry(file, middle).record() < position) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    private long afterLastSoundBelow(KeptReader file, long position) {
        long low = firstOffset;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            var sound = nextSound(file, middle, 1, high - middle).filter(probe -> probe.record < position);
            if (sound.isPresent()) low = sound.get().queueOffset + 1;
            else high = middle;
        }
        return low;
    }

    private long firstSoundAtOrAbove(KeptReader file, long position) {
        long low = firstOffset;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            var sound = nextSound(file, middle, -1, middle + 1 - low).filter(probe -> probe.record >= position);
            if (sound.isPresent()) high = sound.get().queueOffset;
            else low = middle + 1;
        }
        return high;
    }

    private record Probe(long queueOffset, long record) {}

    /// Returns the first intact entry among `count` entries, starting at `queueOffset` and moving in `direction` (1
    /// or -1).
    private Optional<Probe> nextSound(KeptReader file, long queueOffset, int direction, long count) {
        for (long i = 0; i < Math.min(count, MAX_SKIPPED); i++) {
            long offset = queueOffset + i * direction;
            try {
                return Optional.of(new Probe(offset, entry(file, offset).record()));
            } catch (IOException _) {
                // The caller has reported the damage.
            }
        }
        return Optional.empty();
    }

    /// Returns the part of this extent between two queue offsets, which may be empty.
    KeptExtent between(long low, long high) {
        long first = Math.clamp(low, firstOffset, end);
        return new KeptExtent(line, first, Math.clamp(high, first, end));
    }
}
