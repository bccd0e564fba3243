// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import java.util.TreeMap;

/// Ranges of a destination's queue that are known to hold only this mirror's copies, so that they need not be read
/// back. It may forget any. Any thread.
final class CopyRanges {
    private static final int MOST = 1_000;

    /// The end of each range by its beginning.
    private final TreeMap<Long, Long> ends = new TreeMap<>();

    synchronized void add(long begin, long end) {
        var before = ends.floorEntry(begin);
        long first = before != null && before.getValue() >= begin ? before.getKey() : begin;
        var joined = ends.subMap(first, true, end, true);
        long last = joined.values().stream().reduce(end, Math::max);
        joined.clear();
        ends.put(first, last);
        if (ends.size() > MOST) ends.pollFirstEntry();
    }

    /// The first offset from this one on that is not known to hold such a copy.
    synchronized long skip(long offset) {
        var range = ends.floorEntry(offset);
        return range == null ? offset : Math.max(offset, range.getValue());
    }
}
