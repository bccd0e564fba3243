// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Optional;

/// Advises the kernel about cached files (`posix_fadvise`). If the advice fails or is ignored only speed is
/// lost, so no call throws.
final class PageCache {
    private static final int O_RDONLY = 0;
    private static final int MADV_DONTNEED = 4;
    private static final int POSIX_FADV_DONTNEED = 4;

    private static final Optional<PageCache> OF_LINUX =
            System.getProperty("os.name").equals("Linux") ? Optional.of(new PageCache()) : Optional.empty();

    private final MethodHandle open = function("open", ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
    private final MethodHandle close = function("close", ValueLayout.JAVA_INT);
    private final MethodHandle madvise =
            function("madvise", ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT);
    private final MethodHandle fadvise = function(
            "posix_fadvise", ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT);

    private PageCache() {}

    private static MethodHandle function(String name, ValueLayout... arguments) {
        var linker = Linker.nativeLinker();
        var address = linker.defaultLookup().findOrThrow(name);
        return linker.downcallHandle(address, FunctionDescriptor.of(ValueLayout.JAVA_INT, arguments));
    }

    /// Evicts the clean pages of a file's range `[position, position + window.byteSize())` from the cache. `window`
    /// is a mapping of that range, whose pages must be released too, because the kernel keeps mapped pages.
    static void drop(Path file, long position, MemorySegment window) {
        OF_LINUX.ifPresent(cache -> {
            try {
                cache.dropNow(file, position, window);
            } catch (Throwable e) {
                throw new AssertionError("the call to the C library failed", e);
            }
        });
    }

    /// Calls `madvise` and `posix_fadvise`. Opens the file again, because Java does not expose a channel's
    /// descriptor; the advice applies to all descriptors.
    private void dropNow(Path file, long position, MemorySegment window) throws Throwable {
        int _ = (int) madvise.invokeExact(window, window.byteSize(), MADV_DONTNEED);
        try (var arena = Arena.ofConfined()) {
            int descriptor = (int) open.invokeExact(arena.allocateFrom(file.toString()), O_RDONLY);
            if (descriptor < 0) return;
            int _ = (int) fadvise.invokeExact(descriptor, position, window.byteSize(), POSIX_FADV_DONTNEED);
            int _ = (int) close.invokeExact(descriptor);
        }
    }
}
