// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.cluster.CondaPrograms;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the GitHub Actions workflows with `actionlint`, and their shell commands with ShellCheck.
@Tag("long")
@Tag("patient")
final class WorkflowsTest {
    private static final CondaPrograms LINTERS =
            new CondaPrograms("actionlint", List.of("actionlint=1.7.12", "shellcheck=0.11.0"));
    private static final Path WORKFLOWS = SourceTree.root().resolve(".github/workflows");

    @Test
    void every_workflow_is_valid() throws Exception {
        try (var workflows = Files.list(WORKFLOWS)) {
            assertThat(workflows)
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(lint(file)).isEqualTo(new ShortProcess(true, "")));
        }
    }

    @Test
    void a_wrong_expression_and_an_unquoted_variable_are_found(@TempDir Path directory) throws Exception {
        var broken = Files.readString(WORKFLOWS.resolve("run.yml"))
                .replace("inputs.minutes", "inputs.hours")
                .replace("\"$COMMAND\"", "$COMMAND");

        assertThat(lint(Files.writeString(directory.resolve("run.yml"), broken)).output())
                .contains("\"hours\" is not defined", "SC2086");
    }

    private static ShortProcess lint(Path workflow) throws Exception {
        var programs = LINTERS.directory();
        return ShortProcess.run(
                List.of(
                        programs.resolve("actionlint").toString(),
                        "-shellcheck=" + programs.resolve("shellcheck"),
                        workflow.toString()),
                Duration.ofMinutes(1));
    }
}
