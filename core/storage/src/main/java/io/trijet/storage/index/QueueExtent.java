// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.zip.CRC32C;

/// Consecutive entries of one queue in one run. Each entry is verified when it is read; in runs written by older
/// versions all are verified together when the first one is read.
final class QueueExtent {
    private static final int PIECE_ENTRIES = 2048;
    /// The number of blocks that a search picks by interpolation, before it falls back to bisection.
    private static final int INTERPOLATIONS = 4;

    private final RunFile run;
    private final QueueTable.Line line;
    private final EntryCache cache;
    private boolean checked;

    QueueExtent(RunFile run, QueueTable.Line line, EntryCache cache) {
        this.run = run;
        this.line = line;
        this.cache = cache;
    }

    RunFile run() {
        return run;
    }

    long firstOffset() {
        return line.firstOffset();
    }

    int count() {
        return line.count();
    }

    /// Returns the offset after the extent's last entry.
    long end() {
        return line.firstOffset() + line.count();
    }

    boolean has(long queueOffset) {
        return queueOffset >= firstOffset() && queueOffset < end();
    }

    private long indexOf(long queueOffset) {
        return line.firstEntry() + queueOffset - line.firstOffset();
    }

    QueueEntry get(long queueOffset) throws DamagedRunException {
        long index = indexOf(queueOffset);
        try {
            var block = cache.block(run, index / cache.blockEntries());
            long at = index % cache.blockEntries();
            if (!EntryLayout.isSealed(block, at)) check();
            else if (!EntryLayout.isSound(block, at, queueOffset)) throw damaged("changed");
            return EntryLayout.read(block, at);
        } catch (DamagedRunException e) {
            throw e;
        } catch (IOException e) {
            throw damaged(e.toString());
        }
    }

    /// Returns the first offset whose record lies at or above `position`; the extent's end if there is none.
    long firstAtOrAbove(long position) throws DamagedRunException {
        return new Search(position).result();
    }

    /// A search for `firstAtOrAbove` that continues where it stopped after a cold read. For a queue with steady
    /// traffic, interpolation reads one or two blocks where bisection would read eight.
    final class Search {
        private final long position;
        private long low;
        private long high;
        private long lowRecord = run.from();
        private long highRecord = run.to();
        private int probeCount;

        Search(long position) {
            this.position = position;
            high = run.from() >= position ? firstOffset() : end();
            low = run.to() <= position ? high : firstOffset();
        }

        long result() throws DamagedRunException {
            while (low < high) probe();
            return low;
        }

        /// Narrows the search by reading one block.
        void probe() throws DamagedRunException {
            if (low >= high) return;
            double share =
                    probeCount < INTERPOLATIONS ? (double) (position - lowRecord) / (highRecord - lowRecord) : 0.5;
            long guess = Math.clamp(low + (long) (share * (high - low)), low, high - 1);
            long blockStart = guess - indexOf(guess) % cache.blockEntries();
            narrow(Math.min(high, blockStart + cache.blockEntries()) - 1);
            narrow(blockStart);
            narrow(guess);
            probeCount++;
        }

        private void narrow(long queueOffset) throws DamagedRunException {
            if (queueOffset < low || queueOffset >= high) return;
            long record = get(queueOffset).record();
            if (record < position) {
                low = queueOffset + 1;
                lowRecord = record;
            } else {
                high = queueOffset;
                highRecord = record;
            }
        }
    }

    /// Reads the entries from `queueOffset` on into `target`, without checking them.
    void read(long queueOffset, MemorySegment target) throws DamagedRunException {
        try {
            run.read(indexOf(queueOffset) * EntryLayout.BYTES, target);
        } catch (IOException e) {
            throw damaged(e.toString());
        }
    }

    /// Adds a checksum to the entry at `index` in `entries`, or verifies its existing checksum.
    void seal(MemorySegment entries, long index, long queueOffset) throws DamagedRunException {
        if (!EntryLayout.isSealed(entries, index)) EntryLayout.seal(entries, index, queueOffset);
        else if (!EntryLayout.isSound(entries, index, queueOffset)) throw damaged("changed");
    }

    /// Verifies all entries against the extent's checksum, on the first call only.
    private void check() throws DamagedRunException {
        if (checked) return;
        var crc = new CRC32C();
        var buffer = MemorySegment.ofArray(new byte[Math.min(count(), PIECE_ENTRIES) * EntryLayout.BYTES]);
        for (long offset = firstOffset(); offset < end(); offset += PIECE_ENTRIES) {
            var piece = buffer.asSlice(0, Math.min(PIECE_ENTRIES, end() - offset) * EntryLayout.BYTES);
            read(offset, piece);
            crc.update(piece.asByteBuffer());
        }
        checkSum((int) crc.getValue());
        checked = true;
    }

    /// Throws if `checksum`, computed over all entries, differs from the stored checksum.
    void checkSum(int checksum) throws DamagedRunException {
        if (checksum != line.checksum()) throw damaged("changed");
    }

    private DamagedRunException damaged(String how) {
        return new DamagedRunException(
                run,
                "index file queues/" + run.name() + " is damaged starting at queue offset " + firstOffset() + " (" + how
                        + ")",
                true);
    }
}
