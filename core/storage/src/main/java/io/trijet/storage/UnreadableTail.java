// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Finds how far a log was written behind a record that cannot be read. Blocks; for recovery only.
///
/// It relies on the zeros after a log's end. Unreadable sectors count as zeros, so the result is never beyond what was
/// written. The member does not vote until its log has grown that far again.
final class UnreadableTail {
    private static final int SECTOR_BYTES = 512;
    /// So many zeros in a row end a segment's records.
    private static final int GAP_BYTES = 1 << 18;

    private UnreadableTail() {}

    /// The position after the last byte that is not zero; `from` if there is none.
    static long end(SegmentFiles files, long from) throws IOException {
        long end = from;
        for (long start = from; files.available(start) > 0; start = files.segmentEnd(start)) {
            long last = endInSegment(files, start);
            if (last > start) end = last;
        }
        return end;
    }

    private static long endInSegment(SegmentFiles files, long from) throws IOException {
        var sector = new byte[SECTOR_BYTES];
        long stop = from + files.available(from);
        long end = from;
        for (long at = from; at < stop && at - end < GAP_BYTES; at += SECTOR_BYTES - at % SECTOR_BYTES) {
            var part = MemorySegment.ofArray(sector).asSlice(0, Math.min(SECTOR_BYTES - at % SECTOR_BYTES, stop - at));
            int count = (int) SectorSalvage.readUntilUnreadable(files::read, at, part);
            while (count > 0 && sector[count - 1] == 0) count--;
            if (count > 0) end = at + count;
        }
        return end;
    }
}
