// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeCommandTest {
    @Test
    void extra_jvm_options_come_last_and_take_precedence() {
        var command = new NodeCommand(Path.of("java"), List.of("-Xmx256m", "-cp", "x")).with("  -Xmx2g  -Da=b ");
        assertThat(command.jvmArguments()).containsExactly("-Xmx256m", "-cp", "x", "-Xmx2g", "-Da=b");
        assertThat(command.heap()).isEqualTo("-Xmx2g");
    }

    @Test
    void a_collector_in_java_tool_options_does_not_conflict_with_the_nodes_own() throws Exception {
        var line = new ArrayList<>(List.of(NodeCommand.ofThisProcess().java().toString()));
        line.addAll(NodeCommand.ofThisProcess().jvmArguments());
        line.add("-version");
        var jvm = new ProcessBuilder(line).redirectErrorStream(true);
        jvm.environment().put("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC");
        var process = jvm.start();
        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).doesNotContain("Multiple garbage");
        assertThat(process.waitFor()).isZero();
    }
}
