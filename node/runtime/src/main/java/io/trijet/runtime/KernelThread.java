// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The kernel's view of one thread of this process: whether it runs, or waits in the kernel. Read from `/proc`
/// on Linux; elsewhere, and after the thread's end, the state is unknown.
record KernelThread(Path stat) {
    private static final Path PROC = Path.of("/proc");

    /// The relevant thread states in `/proc`.
    enum State {
        /// The thread runs or waits for a processor.
        RUNNABLE,
        /// The thread is in a system call or page fault that nothing interrupts, not even SIGKILL: it waits
        /// for a disk.
        UNINTERRUPTIBLE,
        OTHER,
        UNKNOWN
    }

    /// Returns the kernel thread of the caller.
    static KernelThread current() {
        try {
            return new KernelThread(PROC.resolve(Files.readSymbolicLink(PROC.resolve("thread-self")))
                    .resolve("stat"));
        } catch (IOException | UnsupportedOperationException e) {
            return new KernelThread(PROC.resolve("no-such-thread"));
        }
    }

    /// Reads the thread's current state. Thread-safe.
    State state() {
        try {
            return parse(new String(Files.readAllBytes(stat), StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return State.UNKNOWN;
        }
    }

    /// Parses a `stat` line of the form `123 (name) D …`. The name may contain any character, so the state is found
    /// after the last parenthesis.
    static State parse(String line) {
        int at = line.lastIndexOf(')') + 2;
        if (at < 2 || at >= line.length()) return State.UNKNOWN;
        return switch (line.charAt(at)) {
            case 'R' -> State.RUNNABLE;
            case 'D' -> State.UNINTERRUPTIBLE;
            default -> State.OTHER;
        };
    }
}
