// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import io.trijet.environment.Tunable;
import io.trijet.environment.Tuning;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The `PartChecksums` of the large records that were verified last, so that the many reads of a large batch need not
/// each verify all of it. Owned by the log's lane.
final class VerifiedRecords {
    private static final Tunable MIN_RECORD_BYTES = new Tunable("VerifiedRecords.MIN_RECORD_BYTES", 512 << 10, 128);
    private static final Tunable MAX_COUNT = new Tunable("VerifiedRecords.MAX_COUNT", 32, 1);

    private final ArrayDeque<PartChecksums> newestFirst = new ArrayDeque<>();
    private final int minRecordBytes;
    private final int maxCount;

    VerifiedRecords(Tuning tuning) {
        minRecordBytes = tuning.get(MIN_RECORD_BYTES);
        maxCount = tuning.get(MAX_COUNT);
    }

    /// Returns true if a read of `wantedBytes` takes only a small share of a large record.
    boolean gainsFromParts(long recordBytes, long wantedBytes) {
        return recordBytes >= minRecordBytes && wantedBytes < recordBytes / 2;
    }

    /// Remembers the parts of a record whose own checksum has matched the same bytes.
    void add(PartChecksums parts) {
        newestFirst.removeIf(known -> known.record() == parts.record());
        if (newestFirst.size() == maxCount) newestFirst.removeLast();
        newestFirst.addFirst(parts);
    }

    /// Returns the parts with which to verify a read, or null if it must verify the whole record.
    @Nullable
    PartChecksums find(long record, long position, int length) {
        if (newestFirst.isEmpty()) return null;
        for (var known : newestFirst) {
            if (known.record() != record) continue;
            return known.hasPayload(position, length) && gainsFromParts(known.size(), length) ? known : null;
        }
        return null;
    }

    void clear() {
        newestFirst.clear();
    }
}
