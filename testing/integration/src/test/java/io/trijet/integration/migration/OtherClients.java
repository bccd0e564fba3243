// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.workload.SendingApplication;
import io.trijet.tools.wire.AckStatus;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.hamcrest.Matcher;

/// An application with official clients of a version that is not this process's own.
final class OtherClients implements AutoCloseable {
    private final Path log;
    private final Process process;

    private OtherClients(Path log, Process process) {
        this.log = log;
        this.process = process;
    }

    /// `home` is where it works, and leaves its log.
    static OtherClients start(OldVersion version, String nameServer, Path home) throws Exception {
        var log = home.resolve("clients.log");
        var classPath = List.of(
                version.jars() + File.separator + "*",
                placeOf(MixedTrafficProgram.class),
                placeOf(SendingApplication.class),
                placeOf(AckStatus.class),
                placeOf(Awaitility.class),
                placeOf(Matcher.class));
        var line = List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Duser.home=" + home,
                "-cp",
                String.join(File.pathSeparator, classPath),
                MixedTrafficProgram.class.getName(),
                nameServer);
        var process = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new OtherClients(log, process);
    }

    private static String placeOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    void nodeWasKilled() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    /// It sends nothing more. No send failed but those in flight at the kill, and every message was consumed.
    void finish() throws IOException, InterruptedException {
        process.getOutputStream().close();
        int code = process.waitFor();
        assertThat(code).as(Files.readString(log)).isZero();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
