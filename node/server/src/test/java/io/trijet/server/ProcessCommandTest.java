// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

final class ProcessCommandTest {
    @Test
    void the_child_command_drops_the_watchdog_option_and_stops_with_its_parent() {
        var own =
                List.of("java", "@server.args", "Main", "server", "--watchdog", "-c", "a b.conf", "-D", "cluster=", "");
        assertThat(ProcessCommand.asChild("/jdk/bin/java", own))
                .containsExactly(
                        "/jdk/bin/java",
                        "@server.args",
                        "Main",
                        "server",
                        "-c",
                        "a b.conf",
                        "-D",
                        "cluster=",
                        "--stop-with-parent");
    }

    @Test
    void the_stop_with_parent_option_is_not_duplicated() {
        var own = List.of("java", "Main", "server", "--stop-with-parent", "--watchdog", "");
        assertThat(ProcessCommand.asChild("java", own)).containsExactly("java", "Main", "server", "--stop-with-parent");
    }

    @Test
    void an_argument_that_is_empty_stays() {
        var own = List.of("java", "Main", "server", "-c", "", "--watchdog", "");
        assertThat(ProcessCommand.asChild("java", own))
                .containsExactly("java", "Main", "server", "-c", "", "--stop-with-parent");
    }

    @Test
    void without_proc_the_jdk_reports_the_command() throws Exception {
        var process = new ProcessBuilder("sh", "-c", "echo; read line", "--watchdog", "a b.conf").start();
        try {
            assertThat(process.inputReader().readLine()).isEmpty();
            assertThat(ProcessCommand.asChild("java", ProcessCommand.reportedBy(process.info())))
                    .containsExactly("java", "-c", "echo; read line", "a b.conf", "--stop-with-parent");
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertThatThrownBy(() -> ProcessCommand.reportedBy(process.info()))
                .hasMessageContaining("--watchdog cannot read");
    }

    @Test
    void this_process_knows_its_own_command() throws Exception {
        assertThat(ProcessCommand.asChild())
                .startsWith(ProcessHandle.current().info().command().orElseThrow())
                .endsWith("--stop-with-parent");
    }

    @Test
    void the_parents_options_are_removed_also_if_they_have_a_value() {
        var own = List.of("java", "Main", "server", "--watchdog=true", "--stop-with-parent=false", "");
        assertThat(ProcessCommand.asChild("java", own)).containsExactly("java", "Main", "server", "--stop-with-parent");
    }
}
