// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// Reads as much as possible from a file with unreadable sectors.
public final class SectorSalvage {
    static final int SECTOR_BYTES = 512;
    /// The page size. The kernel reads whole pages, so an unreadable sector makes its whole page unreadable, and
    /// each retry may take the disk seconds.
    private static final int PAGE_BYTES = 4096;

    /// Reads bytes by position.
    public interface Source {
        void read(long position, MemorySegment target) throws IOException;
    }

    private SectorSalvage() {}

    /// Fills `target` with the bytes from `position` on. Unreadable bytes are replaced with pseudo-random ones,
    /// because zeros could be mistaken for a record's padding.
    public static void read(Source source, long position, MemorySegment target) {
        if (canRead(source, position, target)) return;
        long size = target.byteSize();
        for (long at = 0; at < size; ) {
            var sector = target.asSlice(at, Math.min(SECTOR_BYTES, size - at));
            long next = at + sector.byteSize();
            if (!canRead(source, position + at, sector)) {
                next = Math.min(size, at + PAGE_BYTES - (position + at) % PAGE_BYTES);
                for (long i = at; i < next; i++) target.set(ValueLayout.JAVA_BYTE, i, noise(position + i));
            }
            at = next;
        }
    }

    private static byte noise(long position) {
        return (byte) (((position + 1) * 0x9E3779B97F4A7C15L) >>> 56);
    }

    /// Fills `target` up to the first unreadable byte and returns how many bytes came before it.
    static long readUntilUnreadable(Source source, long position, MemorySegment target) {
        long size = target.byteSize();
        if (canRead(source, position, target)) return size;
        for (long at = 0; at < size; at += SECTOR_BYTES) {
            var sector = target.asSlice(at, Math.min(SECTOR_BYTES, size - at));
            if (!canRead(source, position + at, sector)) return at;
        }
        return size;
    }

    /// Scans backwards from `position` over unreadable sectors, at most to the start of the page, and returns the
    /// position reached. Returns `position` if the byte before it is readable.
    static long unreadableBefore(Source source, long position) {
        var one = MemorySegment.ofArray(new byte[1]);
        long from = position;
        while (from % PAGE_BYTES != 0 && !canRead(source, from - 1, one))
            from = (from - 1) / SECTOR_BYTES * SECTOR_BYTES;
        return from;
    }

    /// Rounds `position` up to a page boundary.
    static long pageEnd(long position) {
        return (position + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    }

    private static boolean canRead(Source source, long position, MemorySegment target) {
        try {
            source.read(position, target);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
