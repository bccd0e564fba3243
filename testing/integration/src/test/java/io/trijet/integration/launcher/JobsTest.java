// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How `./trijet test` counts: whatever fails in a job makes the run fail.
final class JobsTest {
    @TempDir
    private Path logs;

    private String run(String jobs) throws Exception {
        var script = ". testing/jobs.sh; begin_jobs \"$0/logs\"; " + jobs + "; end_jobs";
        return Programs.run(List.of("env", "-C", SourceTree.root().toString(), "bash", "-uc", script, logs.toString()));
    }

    @Test
    void the_last_line_adds_up_scripts_and_reports() throws Exception {
        var report =
                "report() { mkdir $reports; echo '<testsuite name=\"x\" tests=\"7\" skipped=\"2\" failures=\"0\" errors=\"0\">' >$reports/TEST-junit-jupiter.xml; }; ";

        assertThat(run(report + "share a true; share b echo 3 passed, 0 failed; share c report"))
                .startsWith("0 ")
                .endsWith("\n9 passed, 0 failed, 2 skipped\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "false",
                "echo 3 passed, 1 failed",
                "bash -c 'echo 3 passed, 0 failed; exit 70'",
                "bash -c 'kill -9 $$'",
                "exec bash -c 'kill -9 $PPID'"
            })
    void a_job_that_fails_beside_others_fails_the_run(String command) throws Exception {
        assertThat(run("share first true; share red " + command + "; share last true"))
                .startsWith("1 ")
                .containsPattern("NOT green after \\d+ s: red\n");
    }
}
