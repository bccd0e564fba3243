// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

/// Range and age of one segment: bytes `[start, end)`; `ageMillis` is a lower bound on the time since its last byte was
/// written, or `OPEN` for the segment that is being written.
public record SegmentInfo(long start, long end, long ageMillis) {
    public static final long OPEN = -1;

    public boolean isSealed() {
        return ageMillis != OPEN;
    }
}
