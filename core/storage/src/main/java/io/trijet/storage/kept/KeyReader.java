// SPDX-License-Identifier: Apache-2.0
package io.trijet.storage.kept;

import java.lang.foreign.MemorySegment;

/// Finds the keys of stored messages, whose layout this module does not know.
@FunctionalInterface
public interface KeyReader {
    /// A reader that reports no keys, for files that are only transferred.
    KeyReader NONE = (_, _, _) -> {};

    /// Receives a key of the message at `position`, in the form that the key index uses.
    @FunctionalInterface
    interface Listener {
        void key(String key, long position, long storeMillis);
    }

    /// Reports each key of each message in a record's payload, which lies at `position` in the log.
    void read(MemorySegment payload, long position, Listener listener);
}
