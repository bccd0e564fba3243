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
    void put(String name, Content content, Lane lane, Callback<Long> callback);

    /// Reads up to `bytes` bytes of an object, starting at `position`. Returns fewer at the end of the object.
    void get(String name, long position, int bytes, Lane lane, Callback<MemorySegment> callback);

    /// Deletes an object if it exists. The result is its name.
    void delete(String name, Lane lane, Callback<String> callback);

    /// The content of an object to upload. The storage reads it sequentially, possibly more than once, on its own
    /// threads but never concurrently, and then closes it.
    interface Content extends AutoCloseable {
        long bytes();

        /// Reads the content at `position` into `target`. Throws if the data is corrupt, in which case the
        /// object must not be created.
        void read(long position, MemorySegment target) throws IOException;

        @Override
        void close() throws IOException;
    }

    /// Callback for the outcome of a call.
    interface Callback<T> {
        void completed(T result);

        /// Called when the operation fails. The exception's message says what the operator should do.
        void failed(IOException why);
    }
}
