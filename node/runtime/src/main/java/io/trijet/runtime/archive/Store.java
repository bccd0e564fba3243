// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.environment.ObjectStorage.Content;
import java.io.IOException;

/// A blocking interface to the objects of `ObjectStorage`. Thread-safe.
///
/// The message of an `IOException` is meant for operators and contains no secret.
interface Store extends AutoCloseable {
    /// Returns the store's location, in the notation of the configuration.
    String location();

    /// Stores an object completely and returns its stored size. A bucket also verifies the content's checksum.
    long put(String name, Content content) throws IOException;

    /// Reads a range of an object. Returns fewer bytes if the object ends within the range.
    byte[] get(String name, long position, int bytes) throws IOException;

    void delete(String name) throws IOException;

    @Override
    void close();
}
