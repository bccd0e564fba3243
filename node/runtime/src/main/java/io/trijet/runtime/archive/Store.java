// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import io.trijet.environment.ObjectStorage.Content;
import java.io.IOException;

/// A blocking interface to the objects of `ObjectStorage`. Any thread.
///
/// The message of an `IOException` is meant for operators and contains no secret.
interface Store extends AutoCloseable {
    /// The place, as in the configuration.
    String place();

    /// Returns the object's size once all of it is stored, and was compared with the content.
    long put(String name, Content content) throws IOException;

    /// Fewer bytes if the object ends before.
    byte[] get(String name, long position, int bytes) throws IOException;

    void delete(String name) throws IOException;

    @Override
    void close();
}
