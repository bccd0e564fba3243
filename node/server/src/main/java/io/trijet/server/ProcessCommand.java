// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The command line of this process, from which it starts itself as a child.
final class ProcessCommand {
    static final String WATCHDOG = "--watchdog";
    static final String STOP_WITH_PARENT = "--stop-with-parent";
    static final String LAST_EXIT = "--last-exit";
    private static final Path OWN = Path.of("/proc/self/cmdline");

    private ProcessCommand() {}

    private static List<String> own() throws IOException {
        if (Files.exists(OWN)) return Arrays.asList(Files.readString(OWN).split("\0", -1));
        return reportedBy(ProcessHandle.current().info());
    }

    /// Returns a command line in the form of `/proc/self/cmdline`, for systems without that file. The JDK's report
    /// is only a fallback, because it has no arguments if one is empty, or on Linux if they are long.
    static List<String> reportedBy(ProcessHandle.Info process) throws IOException {
        var arguments = process.arguments()
                .orElseThrow(() -> new IOException(WATCHDOG
                        + " cannot read the command line on this system: remove empty arguments, or that option"));
        var line = new ArrayList<>(List.of(process.command().orElse("java")));
        line.addAll(List.of(arguments));
        line.add("");
        return line;
    }

    /// Returns whether the option is on the command line itself, and not only in an argument file.
    static boolean has(String option) throws IOException {
        return own().stream().anyMatch(argument -> sets(argument, option));
    }

    private static boolean sets(String argument, String option) {
        return argument.equals(option) || argument.startsWith(option + "=");
    }

    /// Returns this process's command line without `--watchdog` and with `--stop-with-parent`.
    static List<String> asChild() throws IOException {
        var arguments = own();
        var java = ProcessHandle.current().info().command().orElse(arguments.getFirst());
        return asChild(java, arguments);
    }

    /// Builds the child's command line. `arguments` is `/proc/self/cmdline` split at NUL, so it starts with the
    /// program name and ends with an empty string.
    static List<String> asChild(String java, List<String> arguments) {
        var line = new ArrayList<String>();
        line.add(java);
        for (var argument : arguments.subList(1, arguments.size() - 1)) {
            boolean isForParent = sets(argument, WATCHDOG) || sets(argument, STOP_WITH_PARENT);
            if (!isForParent) line.add(argument);
        }
        line.add(STOP_WITH_PARENT);
        return line;
    }
}
