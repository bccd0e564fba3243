// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.integration.cluster.Programs;
import io.trijet.integration.tree.SourceTree;
import java.nio.file.Path;
import java.util.ArrayList;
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
        return bash(". testing/jobs.sh; begin_jobs \"$0/logs\"; " + jobs + "; end_jobs");
    }

    private String bash(String script) throws Exception {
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

    @Test
    void a_job_that_two_stages_ask_for_runs_once() throws Exception {
        assertThat(run("share a true; job a false; when_idle a false")).endsWith("\n1 passed, 0 failed, 0 skipped\n");
    }

    @Test
    void more_idle_jobs_than_processors_all_count() throws Exception {
        assertThat(run("nproc() { echo 1; }; when_idle a true; when_idle b false; when_idle c true"))
                .startsWith("1 ")
                .endsWith("\n2 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void a_patient_job_runs_beside_the_next_job_and_is_awaited() throws Exception {
        var jobs = """
                follow() { until [ -e "$logs/first" ]; do sleep 0.1; done; : >"$logs/second"; }
                patiently a follow; job b touch "$logs/first"; await_shared; job c test -e "$logs/second\"""";

        assertThat(run(jobs)).endsWith("\n3 passed, 0 failed, 0 skipped\n");
    }

    @Test
    void a_resumed_run_repeats_the_interrupted_job_and_retries_no_failure() throws Exception {
        run("killed() { interrupt_jobs; false; }; job green true; job red false; job cut killed");

        assertThat(
                        bash(
                                ". testing/jobs.sh; resume_jobs \"$0/logs\"; job green false; job red true; job cut true; job new true; end_jobs"))
                .startsWith("1 ")
                .containsPattern("NOT green after \\d+ s: red\n")
                .endsWith("\n3 passed, 1 failed, 0 skipped\n");
    }

    @Test
    void the_parts_together_run_every_job_once() throws Exception {
        var inParts = new ArrayList<String>();
        for (var part : List.of("1/3", "2/3", "3/3")) {
            var jobs = jobsOf(part);
            assertThat(jobs).as(part).hasSizeGreaterThan(10);
            inParts.addAll(jobs);
        }
        assertThat(inParts)
                .contains("broker", "long-seeds", "BackupTest", "soak")
                .containsExactlyInAnyOrderElementsOf(jobsOf("1/1"));
    }

    /// Lists the jobs of that part of `--all`, without running them.
    private List<String> jobsOf(String part) throws Exception {
        var script = """
     shared=() root=$PWD home= tested_build= jdk= logs=
     . package/launcher/build.sh; . testing/jobs.sh; . testing/parts.sh; . testing/stages.sh
     is_due() { echo "$1"; false; }
     train() { :; }
     choose_part %s
     stages=("${short_stages[@]}" "${long_stages[@]}")
     for stage in "${stages[@]}"; do "stage_$stage"; done
     """.formatted(part);
        var output = bash(script);
        assertThat(output).startsWith("0 ");
        return output.substring(2).lines().distinct().toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "false",
                "echo 3 passed, 1 failed",
                "eval 'mkdir $reports'",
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
