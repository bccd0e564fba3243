// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.overload.OverloadCommand;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.tree.SourceTree;
import io.trijet.tools.cli.CommandLineProgram;
import io.trijet.tools.exit.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// `trijet bench overload` on real clusters.
@Tag("long")
final class OverloadBenchTest {
    private static final String COMMAND = "./trijet bench overload";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @MethodSource("commandsOfThePage")
    void the_published_commands_run_with_shorter_steps(String arguments) throws Exception {
        var loads = run(arguments).path("loads");
        assertThat(loads).isNotEmpty();
        for (var load : loads) {
            var steps = load.path("steps");
            boolean isCold = load.path("load").asString("").equals("cold");
            assertThat(steps)
                    .extracting(step -> step.path("name").asString(""))
                    .isEqualTo(isCold ? List.of("cold") : List.of("warm-up", "peak", "10x"));
            for (var step : steps) {
                assertThat(step.at("/sends/storage/stored").asLong(0))
                        .as("%s", load)
                        .isPositive();
                assertThat(step.at("/aims/nothing is lost").asString("")).isEqualTo("MET");
                assertThat(step.at("/polite/sends").asLong(0)).isPositive();
                assertThat(step.at("/health/checks").isNumber()).isEqualTo(!arguments.contains("--peer"));
            }
        }
        assertThat(directory).isEmptyDirectory();
    }

    static List<String> commandsOfThePage() throws IOException {
        return Files.readAllLines(SourceTree.root().resolve("docs/sizing.md")).stream()
                .filter(line -> line.startsWith(COMMAND))
                .map(line -> line.substring(COMMAND.length()))
                .toList();
    }

    private JsonNode run(String arguments) throws Exception {
        Programs.useBuild();
        var line = "-o json --warmup 3 --seconds 2 --factors 10 --window 64"
                + arguments.replaceAll(" --(warmup|seconds|factors|window) \\S+", "");
        var words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.add("--data=" + directory);
        // Official clients are known to work with RocketMQ.
        if (line.contains("--peer") && !line.contains("--loads")) words.add("--loads=lean,lean-grpc");

        var out = new StringWriter();
        var err = new StringWriter();
        int code = CommandLineProgram.parserOf(new OverloadCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words.toArray(String[]::new));
        assertThat(code).as("%s%s", out, err).isEqualTo(ExitCode.DONE);
        return JsonMapper.builder().build().readTree(out.toString());
    }
}
