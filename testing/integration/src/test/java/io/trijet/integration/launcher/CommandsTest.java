// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.tree.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `package/commands`, by which the launchers dispatch and which they print as their help, says what the commands say.
final class CommandsTest {
    record Row(String program, String command, String summary) {}

    static List<Row> rows() throws IOException {
        return Files.readAllLines(SourceTree.root().resolve("package/commands")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" +", 3))
                .map(cells -> new Row(cells[0], cells[1], cells[2]))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lab", "tools", "server", "harness"})
    void the_table_has_each_command_of_a_program_with_its_own_summary(String program) throws Exception {
        var lister = SourceTree.root().resolve("package/Commands.java").toString();
        var listed = Programs.run(Programs.command(program).program(lister, List.of("io.trijet." + program + ".Main")));

        assertThat(listed).startsWith("0 ");
        var declared = listed.substring(2)
                .lines()
                .map(line -> line.split("\t", -1))
                // Reached as `config convert` and `lab bug`.
                .filter(cells -> !Set.of("server config", "harness bug").contains(program + " " + cells[0]))
                .map(cells -> new Row(program, cells[0], cells[1]));
        assertThat(declared)
                .containsExactlyInAnyOrderElementsOf(rows().stream()
                        .filter(row -> row.program().equals(program))
                        .toList());
    }
}
