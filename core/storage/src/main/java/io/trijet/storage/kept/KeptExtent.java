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
    /// A search steps over so many damaged entries, those of a page, to find a sound one.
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

    /// The same messages in a copy of the file.
    KeptExtent copyIn(KeptFile other) {
        var copy = new KeptExtent(other, line);
        copy.firstOffset = firstOffset;
        copy.end = end;
        return copy;
    }

    /// About the size of the messages from this offset on: the line has that of all instead of a checksum.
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

    /// One past the last offset.
    long end() {
        return end;
    }

    boolean has(long queueOffset) {
        return firstOffset <= queueOffset && queueOffset < end;
    }

    /// Adds entries from this offset on, at most `maxCount`.
    void read(long queueOffset, int maxCount, List<QueueEntry> found) throws IOException {
        int wanted = (int) Math.min(maxCount, end() - queueOffset);
        if (wanted > 0) file.entries(line.firstEntry() + queueOffset - line.firstOffset(), queueOffset, wanted, found);
    }

    QueueEntry entry(long queueOffset) throws IOException {
        var found = new ArrayList<QueueEntry>(1);
        read(queueOffset, 1, found);
        return found.getFirst();
    }

    /// Where a position of the log divides an extent: messages before the offset `low` lie below it, those from `high`
    /// on at or above it. The two differ only where damaged entries are in between.
    record Boundary(long low, long high) {}

    /// Searches the index. `damaged` receives the first failure.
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

    /// The first offset whose record lies at or above `position`; the extent's end if there is none. Fails at damage.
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

    /// The first sound one of `count` entries from this offset on, upwards or downwards.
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

    /// Forgets messages whose record lies at or above `position`: another extent has them. Those that may lie below
    /// it stay.
    void cutTo(long position, Consumer<IOException> damaged) {
        end = boundary(position, damaged).high;
    }

    /// Forgets messages whose record lies below `position`: another extent has them. Those that may lie above it stay.
    void cutBelow(long position, Consumer<IOException> damaged) {
        firstOffset = boundary(position, damaged).low;
    }

    /// Forgets the offsets that an extent in another range of the log has, and those beyond it.
    void yieldTo(KeptExtent other) {
        if (other.file.from() < file.from()) firstOffset = Math.clamp(other.end, firstOffset, end);
        else end = Math.clamp(other.firstOffset, firstOffset, end);
    }
}
