// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Launches of one checkout that overlap or are interrupted, with and without `flock` and `/proc`.
@Tag("long")
@Tag("patient")
@Tag("needs:ps")
final class ConcurrentLaunchesTest {
    /// Shell commands that record their process id, and wait until the test opens the gate or its files are deleted.
    private static final String GATE =
            "echo $$ >\"$GATE.pid\"; until [ -e \"$GATE\" ] || [ ! -e \"$GATE.pid\" ]; do sleep 0.1; done\n";

    @TempDir
    private Path temporary;

    private final List<ProcessHandle> started = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private Checkout checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        checkout = Checkout.in(temporary);
        variables.put("GATE", temporary.resolve("gate").toString());
    }

    @AfterEach
    void endProcesses() {
        started.forEach(ProcessHandle::destroy);
    }

    @ParameterizedTest
    @EnumSource
    void simultaneous_launches_build_once(Platform platform) throws Exception {
        variables.putAll(platform.prepare(checkout));
        checkout.endBuildsWith(GATE);
        var names = List.of("a", "b", "c", "d");
        var launches = new ArrayList<Process>();
        for (var name : names) launches.add(start(name, "status"));
        for (var name : names) awaitOutput(name, "building");

        openGate();

        for (var launch : launches) assertThat(exitCode(launch)).isZero();
        assertThat(checkout.builds()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource
    void a_terminated_launch_ends_its_build_and_the_next_one_builds(Platform platform) throws Exception {
        variables.putAll(platform.prepare(checkout));
        checkout.endBuildsWith(GATE);
        var first = start("first", "status");
        var maven = awaitProcessAtGate();

        first.destroy();

        assertThat(exitCode(first)).isEqualTo(143);
        TestCluster.await("the end of Maven").until(() -> maven.info().command().isEmpty());
        openGate();
        assertThat(checkout.run(variables, "status").output()).contains("built in", "io.trijet.tools.Main");
    }

    @ParameterizedTest
    @EnumSource
    void the_build_of_a_killed_launch_keeps_the_lock_until_it_ends(Platform platform) throws Exception {
        variables.putAll(platform.prepare(checkout));
        checkout.endBuildsWith(GATE);
        var first = start("first", "status");
        awaitProcessAtGate();
        first.destroyForcibly().waitFor();

        var second = start("second", "status");

        awaitOutput("second", "waiting for it");
        assertThat(checkout.builds()).hasSize(1);
        openGate();
        assertThat(exitCode(second)).isZero();
    }

    @Test
    void a_claim_whose_process_id_was_reused_holds_no_lock() throws Exception {
        var builds = Files.createDirectory(checkout.directory().resolve(".trijet"));
        var claim = Files.writeString(
                builds.resolve("lock." + ProcessHandle.current().pid()), "bash ./trijet up\n");

        assertThat(checkout.run(Platform.MACOS.prepare(checkout), "status").output())
                .contains("built in");
        assertThat(claim).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void a_build_is_deleted_only_after_its_programs_have_ended(Platform platform) throws Exception {
        variables.putAll(platform.prepare(checkout));
        // With flock, a program need not name its build.
        var java = platform == Platform.LINUX ? "exec sh -c '" + GATE + "'" : GATE;
        Checkout.program(checkout.jdk().resolve("bin/java"), "#!/bin/sh\n" + java);
        var used = build("one");
        var lab = start("lab", "up");
        awaitProcessAtGate();

        assertThat(build("two")).isNotEqualTo(used);
        assertThat(used).exists();

        openGate();
        assertThat(exitCode(lab)).isZero();
        build("six");
        assertThat(used).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource
    void only_one_launch_trains_a_build(Platform platform) throws Exception {
        variables.putAll(platform.prepare(checkout));
        Checkout.program(checkout.jdk().resolve("bin/java"), "#!/bin/sh\n" + GATE);
        var first = start("first", "build");
        awaitProcessAtGate();

        assertThat(checkout.run(variables, "build")).isEqualTo(new Checkout.Run(0, ""));

        first.destroy();
        assertThat(exitCode(first)).isEqualTo(143);
    }

    /// Builds the checkout with this text in a source file, and returns the build's directory.
    private Path build(String source) throws Exception {
        Files.writeString(checkout.directory().resolve("node/server/src/main/java/Node.java"), source + temporary);
        return Path.of(checkout.run(variables, "build", "--where").lines().getLast());
    }

    private Process start(String name, String command) throws IOException {
        var process = checkout.start(variables, temporary.resolve(name), command);
        started.add(process.toHandle());
        return process;
    }

    private void awaitOutput(String name, String text) {
        TestCluster.await(text)
                .untilAsserted(() ->
                        assertThat(Files.readString(temporary.resolve(name))).contains(text));
    }

    private ProcessHandle awaitProcessAtGate() throws IOException {
        var pid = temporary.resolve("gate.pid");
        TestCluster.await("a process at the gate")
                .until(() -> Files.readString(pid).endsWith("\n"));
        started.add(
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow());
        return started.getLast();
    }

    private void openGate() throws IOException {
        Files.createFile(temporary.resolve("gate"));
    }

    private static int exitCode(Process process) {
        TestCluster.await("the end of the launch").until(() -> !process.isAlive());
        return process.exitValue();
    }
}
