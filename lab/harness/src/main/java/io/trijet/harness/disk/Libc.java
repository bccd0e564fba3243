// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.disk;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Calls functions of the C library on 64-bit Linux. Thread-safe.
///
/// Integers and pointers travel in the same registers there, so one signature serves all functions that return an
/// `int`.
@SuppressWarnings("restricted")
final class Libc {
    static final int O_RDONLY = 0;
    static final int O_RDWR = 2;
    private static final int O_CLOEXEC = 0x80000;
    private static final int MAX_ARGUMENTS = 6;
    private static final Map<String, MemorySegment> FUNCTIONS = new ConcurrentHashMap<>();
    private static final MethodHandle CALL = Linker.nativeLinker()
            .downcallHandle(FunctionDescriptor.of(
                    ValueLayout.JAVA_INT,
                    Collections.nCopies(MAX_ARGUMENTS, ValueLayout.JAVA_LONG).toArray(MemoryLayout[]::new)));

    private Libc() {}

    /// Calls a function and returns its result, which is negative for most errors.
    static int call(String name, long... arguments) {
        var function = FUNCTIONS.computeIfAbsent(
                name, _ -> Linker.nativeLinker().defaultLookup().findOrThrow(name));
        var all = Arrays.copyOf(arguments, MAX_ARGUMENTS);
        try {
            return (int) CALL.invokeExact(function, all[0], all[1], all[2], all[3], all[4], all[5]);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + name, e);
        }
    }

    /// Returns a descriptor that child processes do not inherit, or -1.
    static int open(Path file, int flags) {
        try (var arena = Arena.ofConfined()) {
            return call("open", arena.allocateFrom(file.toString()).address(), flags | O_CLOEXEC);
        }
    }
}
