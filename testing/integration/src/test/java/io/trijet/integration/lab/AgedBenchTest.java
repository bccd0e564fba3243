// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.aged.AgedCommand;
import io.trijet.harness.machine.Prerequisite;
import io.trijet.integration.cluster.Programs;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `bench aged` at a small size: on the slow disk if this machine can provide one, otherwise on the plain disk.
@Tag("long")
@Tag("needs:mkfs.ext4")
final class AgedBenchTest {
    @Test
    void every_part_is_measured_and_nothing_is_left_behind(@TempDir Path data) throws Exception {
        Programs.useBuild();
        var disk = Prerequisite.SLOW_DISK.isMet() ? "--latencies=1ms" : "--plain-disk";

        var output = Programs.runHere(
                new AgedCommand(),
                "--sizes=64GiB",
                "--queues=40",
                "--kept-files=8",
                "--duration=1s",
                disk,
                "--data=" + data);

        // A busy machine may cause an election, and so exit code 1.
        assertThat(output)
                .containsPattern("^[01]\n")
                .doesNotContain("the benchmark failed")
                .containsPattern("kept files +2\\d\n")
                .contains(
                        "cached backlog",
                        "cold backlog",
                        "deletion",
                        "heap per TiB",
                        "failover",
                        "live heap after a start",
                        "flipped bit",
                        "replica rebuild",
                        "sparse copy / sequential reads");
        assertThat(data).isEmptyDirectory();
    }
}
