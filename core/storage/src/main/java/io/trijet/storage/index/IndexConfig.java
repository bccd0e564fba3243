// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.index;

/// Limits for index entries that are only in memory, and thus for how much of the log is replayed after a crash.
///
/// - `pendingEntries`: number of entries in memory after which a run is written.
/// - `pendingLogBytes`: the same limit in bytes of the log that they index.
public record IndexConfig(int pendingEntries, long pendingLogBytes) {
    public static final IndexConfig DEFAULT = new IndexConfig(131_072, 256L << 20);

    private static final int STEPS = 128;
    private static final int MAX_STEP_ENTRIES = 1024;

    public IndexConfig {
        if (pendingEntries < 1 || pendingEntries > 1 << 22)
            throw new IllegalArgumentException(
                    "pending entries of an index must be 1 to 4194304, was " + pendingEntries);
        if (pendingLogBytes < 1)
            throw new IllegalArgumentException(
                    "the pending log bytes of an index must be positive, was " + pendingLogBytes);
    }

    /// Returns the number of entries processed in one step of writing an index file.
    int stepEntries() {
        return Math.clamp(pendingEntries / STEPS, 1, MAX_STEP_ENTRIES);
    }
}
