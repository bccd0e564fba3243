// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.UUID;
import org.jacoco.agent.rt.RT;

/// A Java agent that saves JaCoCo's execution data four times a second, in a file for each process.
///
/// JaCoCo itself saves it only at a normal exit, and tests kill their nodes.
public final class PeriodicDump {
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final Path file;

    private PeriodicDump(Path directory) {
        file = directory.resolve(UUID.randomUUID() + ".exec");
    }

    /// Starts saving into `directory`. JaCoCo's agent must precede this one on the command line.
    public static void premain(String directory) {
        var dump = new PeriodicDump(Path.of(directory));
        Thread.ofPlatform().daemon().name("coverage").start(dump::savePeriodically);
        Runtime.getRuntime().addShutdownHook(new Thread(dump::save));
    }

    private void savePeriodically() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                save();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void save() {
        try {
            var part = Files.write(Path.of(file + ".part"), RT.getAgent().getExecutionData(false));
            Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
