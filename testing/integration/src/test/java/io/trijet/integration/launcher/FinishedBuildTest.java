// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A finished build goes on working when what is around it changes.
final class FinishedBuildTest {
    @TempDir
    private Path temporary;

    private Checkout checkout;

    @BeforeEach
    void build() throws Exception {
        checkout = Checkout.in(temporary);
        assertThat(checkout.run("status").output()).contains("built in");
    }

    /// The argument file that `java` was given.
    private static List<String> argumentFile(Checkout.Run run) throws IOException {
        var file = run.lines().stream().filter(line -> line.startsWith("@")).findFirst();
        return Files.readAllLines(Path.of(file.orElseThrow().substring(1)));
    }

    @Test
    void a_moved_checkout_runs_its_build_from_where_it_is_now() throws Exception {
        var moved = new Checkout(temporary.resolve("elsewhere"), checkout.tools());
        Files.move(checkout.directory(), moved.directory());

        var arguments = argumentFile(moved.run("status"));
        assertThat(arguments)
                .noneMatch(argument -> argument.contains(checkout.directory().toString()));
        var classPath = arguments.get(arguments.indexOf("-cp") + 1).replace("\"", "");
        assertThat(classPath.split(":", -1)).isNotEmpty().allMatch(jar -> Files.exists(Path.of(jar)));
        assertThat(checkout.builds()).hasSize(1);
    }

    @Test
    void a_jdk_update_repeats_the_training_once_but_not_the_build() throws Exception {
        assertThat(checkout.run("build").output()).contains("training");
        checkout.release("25.0.2");

        assertThat(checkout.run("server").output()).doesNotContain("building", "training");
        assertThat(checkout.run("build").output()).contains("training").doesNotContain("building");
        assertThat(checkout.run("build").output()).doesNotContain("training");
    }

    @Test
    void a_start_waits_for_no_training_and_a_measurement_does() throws Exception {
        assertThat(checkout.run("up").output()).doesNotContain("training").contains("after ./trijet build");
        assertThat(checkout.run("bench", "--help").output()).doesNotContain("training");

        assertThat(checkout.run("bench").output()).contains("training");
        assertThat(checkout.run("up").output()).doesNotContain("after ./trijet build");
    }

    @Test
    void the_simulator_is_built_when_it_is_asked_for_and_the_build_says_how_far_it_is() throws Exception {
        assertThat(checkout.run("sim").output()).contains("module 3 of 21, storage", "simulation.args");
        checkout.run("sim");

        var builds = checkout.builds();
        assertThat(builds).hasSize(2);
        assertThat(builds.getFirst()).doesNotContain("simulation");
        assertThat(builds.getLast()).contains("simulation");
    }

    @Test
    void a_build_that_fails_is_reported_and_starts_nothing() throws Exception {
        Files.writeString(checkout.directory().resolve("node/server/pom.xml"), "changed");
        Checkout.program(
                checkout.tools().resolve("mvn"), "#!/bin/sh\necho '[ERROR] Node.java: not a statement'\nexit 1\n");

        var run = checkout.run("up");

        assertThat(run.code()).isEqualTo(70);
        assertThat(run.output()).contains("Node.java: not a statement").doesNotContain("io.trijet.lab.Main");
    }

    @Test
    void a_start_that_is_terminated_ends_its_build() throws Exception {
        Files.writeString(checkout.directory().resolve("node/server/pom.xml"), "changed");
        checkout.endBuildsWith("echo $$ >\"$0.pid\"\nexec sleep 600\n");
        var pid = checkout.tools().resolve("mvn.pid");
        var start = checkout.start(Map.of(), temporary.resolve("output"), "up");
        TestCluster.await("the build").until(() -> Files.readString(pid).endsWith("\n"));
        var maven =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
        try {
            start.destroy();

            assertThat(start.waitFor()).isEqualTo(143);
            TestCluster.await("the end of the build")
                    .until(() -> maven.info().command().isEmpty());
        } finally {
            maven.destroyForcibly();
        }
    }

    @Test
    void a_service_without_a_home_directory_finds_a_jdk() throws Exception {
        var path = checkout.jdk().resolve("bin") + ":" + System.getenv("PATH");
        var run = checkout.run(Map.of("TRIJET_JDK", "", "PATH", path), "server");
        assertThat(run.output()).doesNotContain("HOME", "no JDK");
    }

    @Test
    void a_collector_in_java_tool_options_does_not_conflict_with_the_launchers_own() throws Exception {
        var file = argumentFile(checkout.run("server"));
        var arguments = Files.write(temporary.resolve("server.args"), file);
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var real = new ProcessBuilder(java, "@" + arguments, "-version").redirectErrorStream(true);
        real.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC");
        var process = real.start();
        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).doesNotContain("Multiple garbage");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void settings_for_all_java_programs_that_a_node_does_not_take_are_reported() throws Exception {
        var everywhere = Map.of("JAVA_TOOL_OPTIONS", "-Xmx1g", "JDK_JAVA_OPTIONS", "-Da=b -XX:+UseZGC");
        assertThat(checkout.run(everywhere, "server").lines())
                .contains("trijet: -Xmx1g is not taken for nodes: set TRIJET_NODE_HEAP, such as 2g.")
                .contains("trijet: -XX:+UseZGC is not taken for nodes: name a collector in TRIJET_NODE_OPTIONS.");
        assertThat(checkout.run(everywhere, "status").output()).doesNotContain("is not taken");
    }

    /// Java would take arguments for ASCII, and lose all other letters.
    @Test
    void the_launcher_falls_back_to_a_utf_8_locale_if_none_is_set_or_it_is_missing() throws Exception {
        Checkout.program(checkout.jdk().resolve("bin/java"), "#!/bin/sh\necho \"locale=$LC_ALL\"\n");
        assertThat(checkout.run("status").lines()).contains("locale=C.UTF-8");
        assertThat(checkout.run(Map.of("LC_ALL", "xx_XX.UTF-8"), "status").lines())
                .contains("locale=C.UTF-8");
        assertThat(checkout.run(Map.of("LANG", "C.UTF-8"), "status").lines()).contains("locale=");
    }

    @Test
    void a_missing_tool_is_named() throws Exception {
        var few = Files.createDirectories(temporary.resolve("few"));
        for (var tool : List.of("bash", "sort", "cksum"))
            Checkout.program(few.resolve(tool), "#!/bin/sh\nexec " + Checkout.where(tool) + " \"$@\"\n");
        var run = checkout.run(Map.of("PATH", few.toString()), "server");
        assertThat(run.code()).isEqualTo(78);
        assertThat(run.output()).startsWith("trijet: there is no 'find' here").contains("install");
    }

    @Test
    void sources_that_cannot_be_listed_start_nothing() throws Exception {
        Checkout.program(checkout.tools().resolve("find"), "#!/bin/sh\necho 'find: Permission denied' >&2\nexit 1\n");
        var run = checkout.run("server");
        assertThat(run.code()).isEqualTo(78);
        assertThat(run.output()).contains("Permission denied", "cannot be read");
    }
}
