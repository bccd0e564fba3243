// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.earlier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.tools.exit.Failure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// With a repository whose launcher answers as `bench -o json` does.
final class EarlierBuildTest {
    @TempDir
    private Path home;

    private Path checkout() {
        return home.resolve("checkout");
    }

    private void git(String... arguments) throws Exception {
        var line =
                new ArrayList<>(List.of("git", "-C", checkout().toString(), "-c", "user.name=t", "-c", "user.email=t"));
        line.addAll(List.of(arguments));
        assertThat(new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .waitFor())
                .as(String.join(" ", line))
                .isZero();
    }

    private void launcher(int messagesPerSecond, int exitCode) throws Exception {
        var file = checkout().resolve("trijet");
        Files.writeString(file, """
                #!/bin/sh
                echo '{"messagesPerSecond": %d, "latencyMillis": {"p99": 10}, "cpu": {"brokersPerMillion": 20.0}}'
                exit %d
                """.formatted(messagesPerSecond, exitCode), UTF_8);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    @BeforeEach
    void commit() throws Exception {
        Files.createDirectory(checkout());
        git("init", "-q");
        launcher(1_000, 0);
        git("add", "-A");
        git("commit", "-q", "-m", "first");
    }

    private EarlierBuild earlier(String name) throws Exception {
        return EarlierBuild.of(checkout(), name, home.resolve("cache"));
    }

    @Test
    void both_builds_are_measured_and_compared_round_by_round() throws Exception {
        var earlier = earlier("HEAD");
        launcher(1_500, 0);
        var comparison = new BuildRounds(checkout(), earlier, List.of("bench"), _ -> {}).run(3);
        assertThat(comparison.rounds()).hasSize(3);
        assertThat(comparison.ratios())
                .containsExactly(
                        new BuildComparison.Ratio("messages/s", 1.5, 1.5, 1.5),
                        new BuildComparison.Ratio("p99 ms", 1, 1, 1),
                        new BuildComparison.Ratio("broker CPU s per million", 1, 1, 1));
        assertThat(comparison.isWhole()).isTrue();
        assertThat(comparison.toText()).contains("1,500", "1,000", "1.50 (1.50-1.50)");
    }

    @Test
    void a_run_that_lacked_messages_is_reported() throws Exception {
        var earlier = earlier("HEAD");
        launcher(1_500, 1);
        var comparison = new BuildRounds(checkout(), earlier, List.of("bench"), _ -> {}).run(1);
        assertThat(comparison.isWhole()).isFalse();
        assertThat(comparison.toText()).contains("NOT every message");
    }

    @Test
    void an_option_that_a_build_does_not_know_is_named_as_the_reason() throws Exception {
        var earlier = earlier("HEAD");
        launcher(1_500, 2);
        assertThatThrownBy(() -> new BuildRounds(checkout(), earlier, List.of("bench"), _ -> {}).run(1))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("exited with code 2");
    }

    @Test
    void the_nodes_of_a_commit_run_only_once_it_is_trained() throws Exception {
        var earlier = earlier("HEAD");
        var launcher = earlier.directory().resolve("trijet");
        var script = "#!/bin/sh\ncd '" + home + "'; if [ \"$*\" = build ]; then %s; else pwd; fi\n";

        Files.writeString(launcher, script.formatted("exit 70"));
        assertThatThrownBy(earlier::trainedNodes).hasMessageContaining("exited with code 70");
        Files.writeString(launcher, script.formatted("true"));
        assertThatThrownBy(earlier::trainedNodes).hasMessageContaining("no trained build");
        Files.writeString(launcher, script.formatted("touch server.aot"));
        assertThat(earlier.trainedNodes().jvmArguments()).startsWith("@" + home.resolve("server.args"));
    }

    @Test
    void untrained_nodes_need_only_the_build() throws Exception {
        var earlier = earlier("HEAD");
        var script = "#!/bin/sh\n[ \"$*\" = 'build --where' ] && echo '" + home + "'\n";
        Files.writeString(earlier.directory().resolve("trijet"), script);

        assertThat(earlier.nodes().jvmArguments()).startsWith("@" + home.resolve("server.args"));
    }

    @Test
    void an_unknown_commit_is_rejected() {
        assertThatThrownBy(() -> earlier("nowhere"))
                .isInstanceOf(Failure.class)
                .hasMessageContaining("no commit 'nowhere'");
    }

    @Test
    void both_builds_get_the_same_arguments_without_the_comparison_options() {
        var typed = List.of(
                "bench",
                "--against",
                "HEAD",
                "--mode=raft",
                "--rounds=5",
                "-o",
                "json",
                "--batch",
                "32",
                "--output=json");
        assertThat(EarlierBuildOption.withoutOwn(typed)).containsExactly("bench", "--mode=raft", "--batch", "32");
    }
}
