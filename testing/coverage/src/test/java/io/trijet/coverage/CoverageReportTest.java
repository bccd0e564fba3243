// SPDX-License-Identifier: Apache-2.0
package io.trijet.coverage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.jacoco.agent.rt.RT;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The reports on a sample module, of which a seed, a unit test and a killed node each run one method.
final class CoverageReportTest {
    private static final String FILE = "core/sample/src/main/java/sample/Ring.java";
    private static final String SOURCE = """
            package sample;
            public interface Ring {
                static void main(String[] arguments) throws Exception {
                    java.util.Optional.of(1).orElseThrow(() -> new IllegalStateException("impossible"));
                    java.util.Optional.of(1).orElseThrow(() -> new IllegalArgumentException("bad input"));
                    switch (arguments[0]) { case "seeds" -> add(); case "tests" -> poll(); default -> drain(); }
                    System.in.read();
                }
                static int add() { return 1; }
                static int poll() { return 2; }
                static int drain() { return 3; }
                static int grow() { return 4; }
                static int guard() { throw new AssertionError(); }
                static void ignore() {}
            }
            """;

    @TempDir
    private static Path root;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Main main = new Main(root, root.resolve("data"), new PrintStream(output, true, UTF_8));

    @BeforeAll
    static void runSample() throws Exception {
        write("core/sample/pom.xml", "");
        var classes = root.resolve("core/sample/target/classes").toString();
        var javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(
                        System.out,
                        System.err,
                        "-d",
                        classes,
                        write(FILE, SOURCE).toString()))
                .isZero();
        for (var source : List.of("seeds", "tests")) {
            var process = start(source, classes);
            process.getOutputStream().close();
            assertThat(process.waitFor()).isZero();
        }
        var node = start("nodes", classes);
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> ProductCoverage.load(root, root.resolve("data/nodes")).missedMethods(Set.of()).stream()
                            .noneMatch(method -> method.name().equals("Ring.drain")));
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static Process start(String source, String classes) throws Exception {
        var manifest = write("manifest", "Premain-Class: " + PeriodicDump.class.getName() + "\n");
        var agent = root.resolve("agent.jar").toString();
        assertThat(ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(System.out, System.err, "cfm", agent, manifest.toString()))
                .isZero();
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-javaagent:" + locationOf(RT.class) + "=output=none,includes=sample.*",
                        "-javaagent:" + agent + "=" + Files.createDirectories(root.resolve("data", source)),
                        "-cp",
                        classes + ":" + locationOf(PeriodicDump.class),
                        "sample.Ring",
                        source)
                .start();
    }

    private static Path locationOf(Class<?> type) throws Exception {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private static Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    @BeforeEach
    void exemptNothing() throws IOException {
        write("testing/coverage/exempt.txt", "# Ring.grow\n");
    }

    @Test
    void the_report_merges_all_sources_and_shows_the_seeds_separately() throws IOException {
        main.report(root.resolve("report"));

        assertThat(Files.readAllLines(root.resolve("report/never-run.txt")))
                .containsExactly("  1  Ring.lambda$main  " + FILE + ":5", "  1  Ring.grow  " + FILE + ":12");
        assertThat(root.resolve("report/not-by-seeds.txt"))
                .content(UTF_8)
                .contains("Ring.poll", "Ring.drain")
                .doesNotContain("Ring.add");
        assertThat(root.resolve("report/all/index.html")).content(UTF_8).contains("core/sample");
        assertThat(output.toString(UTF_8)).containsPattern("core/sample +11 +72.7 % +54.5 % .* 2\n");
    }

    @Test
    void the_check_fails_for_a_method_that_only_a_real_node_ran() throws IOException {
        assertThat(main.check()).isFalse();
        assertThat(output.toString(UTF_8)).contains("Ring.grow", "Ring.drain").doesNotContain("Ring.poll");
    }

    @Test
    void the_check_passes_once_every_method_ran_or_is_exempt() throws IOException {
        write("testing/coverage/exempt.txt", "Ring.grow reason\nRing.drain reason\nRing.lambda$main reason\n");
        assertThat(main.check()).isTrue();
    }

    @Test
    void the_check_fails_without_data() throws IOException {
        assertThat(new Main(root, root.resolve("missing"), new PrintStream(output, true, UTF_8)).check())
                .isFalse();
    }

    @Test
    void only_changed_lines_that_never_ran_are_listed() throws IOException {
        main.changes(List.of(
                "+++ b/" + FILE,
                "@@ -1 +1 @@",
                "@@ -8,0 +9,4 @@ Ring",
                "@@ -10,2 +13,0 @@",
                "@@ -12 +14 @@",
                "+++ b/Other.java",
                "@@ -13 +13 @@"));

        assertThat(output.toString(UTF_8).lines())
                .containsExactly(
                        "Changed lines that never ran: 2",
                        FILE + ":12: static int grow() { return 4; }",
                        FILE + ":14: static void ignore() {}");
    }
}
