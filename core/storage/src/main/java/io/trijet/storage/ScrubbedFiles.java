// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage;

import java.lang.foreign.MemorySegment;
import java.util.List;

/// Files other than the log's segments that the scrubber checks. They know their own layout and record their own
/// damage; the scrubber decides when they are read, and how fast.
///
/// Owned by the log's lane.
public interface ScrubbedFiles {
    /// For a log without such files.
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

    /// Sets the listener that runs when a reader suspects a file.
    void onSuspect(Runnable listener);

    /// True while a file that a reader suspects has not been checked.
    boolean hasSuspects();

    /// Begins a pass over the files that exist now.
    void beginPass();

    boolean isPassDone();

    /// Checks the next bytes of a suspect file, or else of the pass: as many as fit into `buffer`. Returns how many.
    long checkNext(MemorySegment buffer);

    /// Known damage that is not repaired yet, oldest first.
    List<DamagedRange> damage();
}
