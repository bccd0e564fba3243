// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.machine;

import io.trijet.harness.cluster.CleanUp;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// An external program that runs until it is stopped, at the latest when this process exits.
public record BackgroundCommand(Process process, CleanUp cleanUp) {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    /// Starts the command, appending its output to the file `log`.
    public static BackgroundCommand start(Path log, List<String> line) throws IOException {
        var process = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        return new BackgroundCommand(process, CleanUp.of("end-" + line.getFirst(), process::destroy));
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /// Sends SIGTERM and waits for the process to exit. Kills it on timeout.
    public void end() throws InterruptedException {
        cleanUp.close();
        if (!process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
            process.destroyForcibly().waitFor();
    }
}
