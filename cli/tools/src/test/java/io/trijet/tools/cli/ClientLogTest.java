// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.tools.Main;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The official client's log never reaches standard output.
final class ClientLogTest {
    @TempDir
    private Path directory;

    /// Nobody can create a directory below a file, so it stands for the directories of another user.
    @ParameterizedTest
    @CsvSource({"info, false", "debug, true"})
    @Tag("long")
    void a_user_who_can_write_nowhere_gets_only_the_result(String level, boolean isLogged) throws Exception {
        var file = Files.createFile(directory.resolve("file"));
        var errors = directory.resolve("errors");
        try (var nameServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var builder = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-Xlog:disable",
                    "-Djava.io.tmpdir=" + file,
                    "-Duser.home=" + file,
                    "-cp",
                    System.getProperty("java.class.path"),
                    Main.class.getName(),
                    "send",
                    "orders",
                    "--count=0",
                    "--output=json",
                    "--namesrv=127.0.0.1:" + nameServer.getLocalPort());
            builder.environment().put("TRIJET_LOG_LEVEL", level);
            var process = builder.redirectError(errors.toFile()).start();
            var out = new String(process.getInputStream().readAllBytes(), UTF_8);

            assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
            assertThat(out).startsWith("{\n  \"sent\" : 0,").endsWith("\n}\n");
            assertThat(Files.readString(errors).contains("RocketMQ client: ")).isEqualTo(isLogged);
        }
    }
}
