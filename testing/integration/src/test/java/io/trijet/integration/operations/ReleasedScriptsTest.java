// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.SharedCluster;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.integration.tree.SourceTree;
import io.trijet.tools.Main;
import io.trijet.tools.cli.CommandLineProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scripts that were written for a released version get the same exit codes and JSON fields from this one.
///
/// Each `level-N.txt` was recorded with that release's tools and nodes. This version's recording is left in
/// `target/recorded-script.txt`, to be added when it is released.
@Tag("long")
@Tag("patient")
final class ReleasedScriptsTest {
    private static final Path SCRIPTS = SourceTree.root().resolve("testing/integration/src/test/released/scripts");
    private static final Path RECORDING = Path.of("target", "recorded-script.txt");

    /// The commands that fail from level 4 on, and succeeded before. Older scripts need `TRIJET_IF_EXISTS` for
    /// them.
    private static final List<String> UNKNOWN_NAMES = List.of(
            "topic delete nosuch --namesrv $NAMESRV",
            "group delete nosuch --namesrv $NAMESRV",
            "group status nosuch --namesrv $NAMESRV",
            "consume --topic nosuch --idle 1 --namesrv $NAMESRV",
            "acl remove ann Topic:nosuch --namesrv $NAMESRV",
            "user delete nosuch --namesrv $NAMESRV");

    /// The fields that are present only if the cluster's first elections took a certain course.
    private static final List<String> OCCASIONAL =
            List.of("$.groups[].changes[] why:string", "$.groups[].changes[] votedFor:string");

    private static List<ScriptStep> steps = List.of();
    private static List<ScriptStep> stepsWithVariable = List.of();

    @BeforeAll
    static void runScript(@TempDir Path directory) throws Exception {
        TestCluster.await("a healthy cluster").until(() -> trijet("status").startsWith("0\n"));
        new ScriptRecorder(
                        SCRIPTS.resolve("script.txt"),
                        SharedCluster.namesrv(),
                        SharedCluster.plan().nodeUrls())
                .recordTo(RECORDING);
        steps = read(RECORDING);
        stepsWithVariable = runWithVariable(Files.write(directory.resolve("script.txt"), UNKNOWN_NAMES));
    }

    private static List<ScriptStep> runWithVariable(Path script) throws Exception {
        var recording = script.resolveSibling("recording.txt");
        var line = new ArrayList<>(List.of("env", "TRIJET_IF_EXISTS=true"));
        line.addAll(Programs.command("tools", "-cp", System.getProperty("java.class.path"))
                .program(
                        ScriptRecorder.class.getName(),
                        List.of(
                                script.toString(),
                                SharedCluster.namesrv(),
                                SharedCluster.plan().nodeUrls(),
                                recording.toString())));
        assertThat(Programs.run(line)).startsWith("0 ");
        return read(recording);
    }

    private static List<ScriptStep> read(Path recording) throws IOException {
        return ScriptStep.parseAll(Files.readString(recording));
    }

    private static String[] arguments(String line) {
        return (line + " --cluster " + SharedCluster.plan().nodeUrls()).split(" ", -1);
    }

    private static String trijet(String line) {
        return Programs.runHere(Main.class, arguments(line));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void exit_codes_and_json_fields_are_those_of_the_release(int level) throws IOException {
        var released = read(SCRIPTS.resolve("level-" + level + ".txt"));
        assertSoftly(softly -> {
            for (int i = 0; i < released.size(); i++) {
                var expected = released.get(i);
                int unknown = level < 4 ? UNKNOWN_NAMES.indexOf(expected.line()) : -1;
                var actual = unknown < 0 ? steps.get(i) : stepsWithVariable.get(unknown);
                assertThat(actual.line()).isEqualTo(expected.line());
                softly.assertThat(actual.code()).as(expected.line()).isEqualTo(expected.code());
                softly.assertThat(expected.fieldsMissingIn(actual))
                        .as(expected.line())
                        .isSubsetOf(OCCASIONAL);
            }
        });
    }

    @Test
    void every_released_key_is_known() throws IOException {
        assertThat(trijet("config show " + String.join(" ", Files.readAllLines(SCRIPTS.resolve("keys.txt")))))
                .startsWith("0\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --from-last"})
    void a_consumer_that_starts_before_its_topic_exists_gets_the_first_message(String option) {
        var topic = "early" + option.strip();
        var printed = new StringWriter();
        // The consumer gets its own thread, because HTTP clients need the common pool.
        var consumer = CompletableFuture.supplyAsync(
                () -> CommandLineProgram.parserOf(Main.class)
                        .setOut(new PrintWriter(printed, true))
                        .setErr(new PrintWriter(printed, true))
                        .execute(arguments("consume --topic " + topic + " --count 1" + option)),
                Thread.ofPlatform().daemon()::start);
        TestCluster.await("the consumer to miss its topic")
                .until(() -> printed.toString().contains(topic));

        assertThat(trijet("send --topic " + topic + " --body hello")).startsWith("0\n");

        assertThat(consumer)
                .succeedsWithin(TestCluster.PATIENCE)
                .as(printed::toString)
                .isEqualTo(0);
        assertThat(printed.toString()).contains("hello");
    }
}
