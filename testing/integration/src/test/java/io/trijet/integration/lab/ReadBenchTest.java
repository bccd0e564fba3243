// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.bench.ReadCommand;
import io.trijet.integration.cluster.Programs;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.exit.ExitCode;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/// `trijet bench consume` on a real cluster.
@Tag("long")
@Tag("patient")
final class ReadBenchTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"official", "grpc"})
    void every_group_is_given_every_message(String client) throws Exception {
        Programs.useBuild();
        var out = new StringWriter();
        int code = CommandLineProgram.parserOf(new ReadCommand())
                .setOut(new PrintWriter(out, true))
                .execute(
                        "--mode",
                        "single",
                        "--client",
                        client,
                        "--consumer-groups",
                        "2",
                        "--messages",
                        "3000",
                        "--no-progress",
                        "--data",
                        directory.toString(),
                        "-o",
                        "json");
        assertThat(code).as(out.toString()).isEqualTo(ExitCode.DONE);
        var report = JsonMapper.builder().build().readTree(out.toString());
        assertThat(report.path("messages").asLong(0)).isEqualTo(3_750);
        assertThat(report.at("/outcomes/delivered").asLong(0)).isEqualTo(7_500);
        assertThat(report.at("/outcomes/missing").asLong(-1)).isZero();
        assertThat(report.path("messagesPerSecond").asDouble(0)).isPositive();
        assertThat(directory.toFile().list()).noneMatch(name -> name.startsWith("trijet-"));
    }
}
