// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Remote object storage: immutable bytes addressed by name. Slow, and sometimes unavailable.
///
/// Thread-safe and non-blocking. Every call gets one response on `lane`, in any order. A call that failed may have
/// taken effect, or may still do so.
public interface ObjectStorage {
    /// Stores an object. The result is its size, and is delivered once the storage holds the complete object: any
    /// later read returns the same bytes as the content.
    void put(String name, Content content, Lane lane, Answer<Long> answer);

    /// Reads at most `bytes` of an object from `position` on. Fewer if it ends before.
    void get(String name, long position, int bytes, Lane lane, Answer<MemorySegment> answer);

    /// Deletes an object if it is there. The answer is its name.
    void delete(String name, Lane lane, Answer<String> answer);

    /// Bytes that become an object. The storage reads them from the beginning to the end, once or more often, on
    /// threads of its own, one at a time, and then closes them.
    interface Content extends AutoCloseable {
        long bytes();

        /// Fails if the bytes are not what they should be: then there must be no object.
        void read(long position, MemorySegment target) throws IOException;

        @Override
        void close() throws IOException;
    }

    /// Callback for the outcome of a call.
    interface Answer<T> {
        void came(T result);

        /// The exception's message says what the operator should do.
        void failed(IOException why);
    }
}
