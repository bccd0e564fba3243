// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.lang.foreign.MemorySegment;
import java.util.List;

/// Files other than the log's segments that the scrubber checks. They know their own layout and record their own
/// damage; the scrubber decides when they are read, and how fast.
///
/// Owned by the log's lane.
public interface ScrubbedFiles {
    /// The implementation for a log without additional files.
    ScrubbedFiles NONE = new ScrubbedFiles() {
        @Override
        public void onSuspect(Runnable listener) {}

        @Override
        public boolean hasSuspects() {
            return false;
        }

        @Override
        public void beginPass() {}

        @Override
        public boolean isPassDone() {
            return true;
        }

        @Override
        public long checkNext(MemorySegment buffer) {
            return 0;
        }

        @Override
        public List<DamagedRange> damage() {
            return List.of();
        }
    };

    /// Sets the listener that runs when a reader reports a file as possibly corrupt.
    void onSuspect(Runnable listener);

    /// Returns true while a file that was reported as possibly corrupt has not been checked.
    boolean hasSuspects();

    /// Begins a full verification scan of the files that exist now.
    void beginPass();

    boolean isPassDone();

    /// Checks the next chunk of a suspect file or, if there is none, of the current pass. Returns the number of
    /// bytes checked, at most the size of `buffer`.
    long checkNext(MemorySegment buffer);

    /// Returns the known damage that is not repaired yet, oldest first.
    List<DamagedRange> damage();
}
