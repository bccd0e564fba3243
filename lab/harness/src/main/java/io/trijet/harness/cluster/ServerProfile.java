// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The configuration that a node chooses on a server with 8 processors and 16 GiB: four event loops, G1, and a heap of
/// 2 GiB. Without it, the nodes of a temporary cluster have one loop and the serial collector on any machine.
public final class ServerProfile {
    private static final int LOOP_COUNT = 4;

    public static final Map<String, String> SETTINGS = Map.of("loops", Integer.toString(LOOP_COUNT));

    /// The JVM options that the launcher chooses on a server with 8 processors and 16 GiB.
    public static final List<String> JVM_OPTIONS = List.of(
            "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=50", "-XX:MaxDirectMemorySize=4g", "-Xmx2g");

    private ServerProfile() {}

    public static NodeCommand applyTo(NodeCommand command) {
        return command.with(String.join(" ", JVM_OPTIONS));
    }

    /// Verifies that a running node really uses this profile's four event loops and the G1 collector, and throws
    /// otherwise. Both are detected from the process's thread names.
    public static void require(NodeProcess node) throws ClusterException, IOException {
        List<String> names;
        try (var threads = Files.list(Path.of("/proc/" + node.pid() + "/task"))) {
            names = threads.map(ServerProfile::name).toList();
        }
        long loopCount = names.stream()
                .filter(name -> name.matches("lane-\\d+-\\d+"))
                .distinct()
                .count();
        if (loopCount == LOOP_COUNT && names.stream().anyMatch(name -> name.startsWith("G1 "))) return;
        throw new ClusterException(
                node.plan().name() + " does not run " + LOOP_COUNT + " event loops and G1; its threads are " + names,
                "check that no environment variable overrides them");
    }

    /// Returns a thread's name from `/proc`, or an empty string if the thread has exited.
    private static String name(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).strip();
        } catch (IOException _) {
            return "";
        }
    }
}
