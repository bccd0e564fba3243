// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.cluster.ClusterDirectory;
import io.trijet.harness.cluster.TemporaryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/// Events of a run with their times: told at once and remembered. Any thread.
final class RunLog {
    private final long beganNanos = System.nanoTime();
    private final Consumer<String> progress;
    private final List<Event> events = new ArrayList<>();

    /// Event so many seconds after the run began.
    record Event(double seconds, String what) {}

    RunLog(Consumer<String> progress) {
        this.progress = progress;
    }

    synchronized void note(String what) {
        double seconds = seconds(System.nanoTime());
        events.add(new Event(seconds, what));
        progress.accept(String.format(Locale.ROOT, "  %6.1f s  %s", seconds, what));
    }

    /// Since the beginning, to a tenth.
    double seconds(long nanos) {
        return Math.round((nanos - beganNanos) / 1e8) / 10.0;
    }

    synchronized List<Event> events() {
        return List.copyOf(events);
    }

    /// The nodes' own logs of a run, for whoever looks for the reason of its verdict.
    static final class Records {
        private Records() {}

        /// Below `place`, in a directory of this name, in place of what an earlier run left there.
        static Path keep(TemporaryCluster cluster, Path place, String name) throws IOException {
            var directory = place.resolve("trijet-chaos-logs").resolve(name);
            ClusterDirectory.deleteTree(directory);
            Files.createDirectories(directory);
            try (var logs = Files.list(cluster.path().resolve("logs"))) {
                for (var log : logs.filter(Files::isRegularFile).toList())
                    Files.copy(log, directory.resolve(log.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
            return directory;
        }
    }
}
