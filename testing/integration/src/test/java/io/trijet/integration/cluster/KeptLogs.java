// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.cluster;

import io.trijet.harness.cluster.ClusterPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// Keeps the logs of a test's nodes in `target/node-logs`, so that a failure that does not come again can be explained.
final class KeptLogs {
    private static final Path DIRECTORY = Path.of("target", "node-logs");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("MMdd-HHmmss", Locale.ROOT);

    private KeptLogs() {}

    /// In a directory that is named after the test which calls, and the time.
    static void keep(ClusterPlan plan) throws IOException {
        var name = test() + "-" + TIME.format(LocalDateTime.now(ZoneId.systemDefault())) + "-";
        var kept = Files.createTempDirectory(Files.createDirectories(DIRECTORY), name);
        for (var node : plan.nodes())
            if (Files.exists(node.logFile())) Files.copy(node.logFile(), kept.resolve(node.name() + ".log"));
    }

    private static String test() {
        return StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName)
                        .filter(name -> name.endsWith("Test"))
                        .map(name -> name.substring(name.lastIndexOf('.') + 1))
                        .findFirst())
                .orElse("shared");
    }
}
