// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.io.IOException;
import java.lang.foreign.MemorySegment;

/// Object storage: immutable bytes by name, kept by other machines. Slow, and sometimes not there.
///
/// Any thread may call, and never waits. Every call gets one answer on `lane`, in any order. A call that failed may
/// have been carried out, or may still be.
public interface ObjectStorage {
    /// Stores an object. The answer is its size, and comes once the storage has it whole: whoever reads it gets what
    /// the content had.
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

        /// The message tells people what to do.
        void failed(IOException why);
    }
}
