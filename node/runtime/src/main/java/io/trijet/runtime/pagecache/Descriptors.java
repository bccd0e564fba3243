// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import io.netty.util.internal.PlatformDependent;
import java.io.FileDescriptor;
import java.nio.channels.FileChannel;

/// Finds the file descriptor of a channel, which Java does not expose. Opening each file a second time would double
/// the descriptors that a node needs.
final class Descriptors {
    /// An invalid descriptor, with which every system call fails.
    static final int UNKNOWN = -1;

    private Descriptors() {}

    /// Returns the descriptor, or `UNKNOWN` if the JVM runs without `--sun-misc-unsafe-memory-access=allow`.
    static int of(FileChannel channel) {
        if (!PlatformDependent.hasUnsafe()) return UNKNOWN;
        try {
            var descriptor = PlatformDependent.getObject(channel, offset(channel.getClass(), FileDescriptor.class));
            return PlatformDependent.getInt(descriptor, offset(FileDescriptor.class, int.class));
        } catch (NoSuchFieldException _) {
            return UNKNOWN;
        }
    }

    private static long offset(Class<?> owner, Class<?> type) throws NoSuchFieldException {
        var field = owner.getDeclaredField("fd");
        if (field.getType() != type) throw new NoSuchFieldException(field + " is not a " + type);
        return PlatformDependent.objectFieldOffset(field);
    }
}
