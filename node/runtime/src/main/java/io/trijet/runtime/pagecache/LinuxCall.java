// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.pagecache;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Set;

/// Functions of Linux's C library that Java does not expose. One that is unavailable returns -1, like one that fails.
///
/// On the supported processors, integers and pointers are all passed in 64-bit registers, so a single method handle
/// serves every function. That matters because linking a handle takes tens of milliseconds.
enum LinuxCall {
    CLOSE("close"),
    FADVISE("posix_fadvise"),
    FCNTL("fcntl"),
    GETPAGESIZE("getpagesize"),
    MADVISE("madvise"),
    MINCORE("mincore"),
    MMAP("mmap"),
    MUNMAP("munmap"),
    OPEN("open"),
    PREADV2("preadv2"),
    SCHED_SETSCHEDULER("sched_setscheduler"),
    SYSCALL("syscall");

    private static final MemoryLayout WORD = ValueLayout.JAVA_LONG;
    private static final MethodHandle CALL =
            Linker.nativeLinker().downcallHandle(FunctionDescriptor.of(WORD, WORD, WORD, WORD, WORD, WORD, WORD));

    private final long address;

    LinuxCall(String name) {
        boolean isSupported = System.getProperty("os.name").equals("Linux")
                && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"));
        address = isSupported
                ? Linker.nativeLinker()
                        .defaultLookup()
                        .find(name)
                        .orElse(MemorySegment.NULL)
                        .address()
                : 0;
    }

    /// Calls a function that returns a C `int`.
    int callInt(long... arguments) {
        return (int) call(arguments);
    }

    /// Calls a function that returns a pointer or a size. The caller keeps the memory alive whose addresses it
    /// passes.
    long call(long... arguments) {
        if (address == 0) return -1;
        try {
            return (long) CALL.invokeExact(
                    MemorySegment.ofAddress(address),
                    at(arguments, 0),
                    at(arguments, 1),
                    at(arguments, 2),
                    at(arguments, 3),
                    at(arguments, 4),
                    at(arguments, 5));
        } catch (Throwable e) {
            throw new AssertionError("cannot call " + this + " in the C library", e);
        }
    }

    private static long at(long[] arguments, int index) {
        return index < arguments.length ? arguments[index] : 0;
    }
}
