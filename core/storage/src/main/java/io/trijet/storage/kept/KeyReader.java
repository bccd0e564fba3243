// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;

/// Finds the keys of stored messages, whose layout this module does not know.
@FunctionalInterface
public interface KeyReader {
    /// For files that are only moved.
    KeyReader NONE = (_, _, _) -> {};

    /// Hears of a key, as the key index has it, of the message at `position`.
    @FunctionalInterface
    interface Listener {
        void key(String key, long position, long storeMillis);
    }

    /// Tells of each key of each message in a record's payload, which lies at `position` in the log.
    void read(MemorySegment payload, long position, Listener listener);
}
