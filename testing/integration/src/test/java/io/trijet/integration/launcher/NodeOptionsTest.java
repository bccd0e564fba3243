// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ServerProfile;
import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Options for the JVM of a node, as an operator sets them.
final class NodeOptionsTest {
    @TempDir
    private Path temporary;

    private Checkout checkout;

    @BeforeEach
    void build() throws Exception {
        checkout = Checkout.in(temporary);
        assertThat(checkout.run("status").output()).contains("built in");
    }

    @Test
    void the_heap_of_a_node_is_taken_from_the_environment() throws Exception {
        var run = checkout.run(Map.of("TRIJET_NODE_HEAP", "2g"), "server", "-c", "n0.conf");
        assertThat(run.lines()).containsSubsequence("-Xmx2g", "io.trijet.server.Main", "server", "-c", "n0.conf");
        assertThat(run.lines().getFirst()).startsWith("@").endsWith("/server.args");
    }

    private long mebibytes(Map<String, String> environment) throws Exception {

        return checkout.run(environment, "server", "-c", "n0.conf").lines().stream()
                .filter(line -> line.startsWith("-Xmx"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .reduce(0, (_, last) -> last);
    }

    /// A node that needs more than any machine has gets half of this one's memory.
    @Test
    void a_node_whose_limits_or_state_need_more_heap_has_more() throws Exception {
        long usual = mebibytes(Map.of());
        Checkout.program(checkout.jdk().resolve("bin/java"), """
                #!/bin/sh
                case "$*" in *--print-heap*) echo 999999999; exit ;; esac
                printf '%s\\n' "$@"
                """);
        assertThat(mebibytes(Map.of())).isGreaterThan(usual).isLessThan(999_999_999);
        assertThat(mebibytes(Map.of("TRIJET_NODE_HEAP", "300m"))).isEqualTo(300);
    }

    @Test
    void a_node_by_itself_has_a_heap_that_follows_the_machine() throws Exception {
        assertThat(mebibytes(Map.of())).isBetween(256L, 4096L);
        assertThat(checkout.run(Map.of(), "format").output()).doesNotContain("-Xmx");
    }

    @Test
    void backup_and_restore_may_take_as_much_heap_as_a_node() throws Exception {
        var script = checkout.directory().resolve("package/jvm.sh");
        Files.writeString(script, Files.readString(script) + "machine_mebibytes() { echo $MEMORY; }\n");

        assertThat(checkout.run(Map.of("MEMORY", "16384"), "backup").lines())
                .contains("-XX:MaxDirectMemorySize=16384m", "-Xmx8192m");
        assertThat(checkout.run(Map.of("MEMORY", "1500"), "restore").lines()).contains("-Xmx1024m");
        var chosen = checkout.run(Map.of("MEMORY", "16384", "TRIJET_NODE_HEAP", "300m"), "restore");
        assertThat(chosen.lines()).containsSubsequence("-Xmx8192m", "-Xmx300m");
    }

    @Test
    void a_watchdog_may_raise_only_a_heap_that_the_launcher_chose() throws Exception {
        assertThat(String.join(" ", checkout.run(Map.of(), "server").lines()))
                .containsPattern("-XX:MaxDirectMemorySize=[0-9]+m -Xmx[0-9]+m -Dtrijet.heap.ceiling=[0-9]+m ");
        assertThat(checkout.run(Map.of("TRIJET_NODE_HEAP", "2g"), "server").output())
                .doesNotContain("ceiling");
    }

    @Test
    void the_lab_passes_the_node_heap_to_its_nodes_and_does_not_use_it_itself() throws Exception {
        var run = checkout.run(Map.of("TRIJET_NODE_HEAP", "2g"), "up");
        assertThat(run.lines())
                .contains("options=-XX:MaxDirectMemorySize=4g  -Xmx2g")
                .doesNotContain("-Xmx2g");
    }

    @Test
    void direct_memory_is_twice_the_heap_unless_the_operator_sets_it() throws Exception {
        assertThat(directMemory("")).isEqualTo(2 * mebibytes(Map.of()) + "m");
        assertThat(directMemory("-Xmx1g -Xmx3g")).isEqualTo("6g");
        assertThat(directMemory("-XX:MaxDirectMemorySize=5g -Xmx1g")).isEqualTo("5g");
    }

    private String directMemory(String options) throws Exception {
        var option = "-XX:MaxDirectMemorySize=";
        return checkout.run(Map.of("TRIJET_NODE_OPTIONS", options), "server").lines().stream()
                .filter(line -> line.startsWith(option))
                .toList()
                .getLast()
                .substring(option.length());
    }

    @Test
    void a_collector_in_the_node_options_replaces_the_default() throws Exception {
        var run = checkout.run(Map.of("TRIJET_NODE_OPTIONS", "-Dx=y -XX:+UseG1GC"), "server");
        assertThat(run.lines()).containsSubsequence("-XX:-UseSerialGC", "-Dx=y", "-XX:+UseG1GC", "server");
    }

    @Test
    void a_large_machine_gets_a_collector_with_threads_unless_the_operator_names_one() throws Exception {
        assertThat(collectors(4, "1g", "")).containsExactly("-XX:+UseG1GC");
        assertThat(collectors(4, "1g", "-XX:+UseNUMA -XX:MaxGCPauseMillis=20")).containsExactly("-XX:+UseG1GC");
        assertThat(collectors(4, "1023m", "")).isEmpty();
        assertThat(collectors(3, "4g", "")).isEmpty();
        assertThat(collectors(16, "4g", "-XX:+UseZGC")).containsExactly("-XX:+UseZGC");
    }

    @Test
    void the_image_has_every_program_that_sizing_a_node_calls() throws Exception {
        var script = """
                . "$0/jvm.sh"
                exec 3>&1 2>/dev/null
                command_not_found_handle() { echo "$1" >&3; }
                PATH=/nowhere TRIJET_NODE_OPTIONS=
                size_node true server
                TRIJET_NODE_HEAP=2g size_node true server
                """;
        var directory = SourceTree.root().resolve("package");
        var inImage = Files.readString(directory.resolve("build")).replaceFirst("(?s).* tools=\\((.*?)\\).*", "$1");

        assertThat(ShortProcess.require("bash", "-c", script, directory.toString())
                        .lines())
                .isNotEmpty()
                .isSubsetOf(inImage.split(" ", -1));
    }

    @Test
    void the_server_profile_of_the_tests_has_the_options_that_the_launcher_chooses() throws Exception {
        assertThat(arguments(8, "2g", ""))
                .filteredOn(line -> line.startsWith("-X"))
                .containsExactlyElementsOf(ServerProfile.JVM_OPTIONS);
    }

    private List<String> collectors(int processors, String heap, String options) throws Exception {
        return arguments(processors, heap, options).stream()
                .filter(line -> line.matches("-XX:\\+Use.*GC"))
                .toList();
    }

    private List<String> arguments(int processors, String heap, String options) throws Exception {
        var script = checkout.directory().resolve("package/jvm.sh");
        Files.writeString(script, Files.readString(script) + "machine_processors() { echo " + processors + "; }\n");
        var environment = Map.of("TRIJET_NODE_HEAP", heap, "TRIJET_NODE_OPTIONS", options);
        return checkout.run(environment, "server").lines();
    }

    @Test
    void an_invalid_heap_size_is_rejected_with_an_example() throws Exception {
        var run = checkout.run(Map.of("TRIJET_NODE_HEAP", "lots"), "server");
        assertThat(run.code()).isEqualTo(78);
        assertThat(run.output()).contains("TRIJET_NODE_HEAP is 'lots'").contains("2g");
    }
}
