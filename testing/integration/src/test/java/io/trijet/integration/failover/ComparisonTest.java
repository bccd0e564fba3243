// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.bench.SpeedPass;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.ClusterPlan;
import io.trijet.harness.compare.CompareOutput;
import io.trijet.harness.compare.Comparison;
import io.trijet.harness.compare.ModeResult;
import io.trijet.harness.compare.ModeTrial;
import io.trijet.integration.cluster.Programs;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Comparison of the modes that need an operator after a failure.
@Tag("long")
final class ComparisonTest {
    private static final int MESSAGES = 2_000;

    @TempDir
    private Path directory;

    private ModeResult compared(ClusterMode mode) throws Exception {
        Programs.useBuild();
        var trial = new ModeTrial.Options(
                new SpeedPass.Options(MESSAGES, 1_024, 16, false), true, Duration.ofSeconds(2), OptionalInt.of(1_000));
        var options =
                new Comparison.Options(List.of(mode), ClusterPlan.Flush.SYNC, trial, directory, 1, Optional.empty());
        var nobody = new PrintWriter(Writer.nullWriter());
        return new Comparison(options)
                .run("", CompareOutput.forPeople(nobody))
                .modes()
                .getFirst();
    }

    @Test
    void async_replication_needs_a_manual_failover_and_allows_a_split_brain() throws Exception {
        var result = compared(ClusterMode.ASYNC);
        var crash = Objects.requireNonNull(result.crash());
        assertThat(crash.automatic()).isFalse();
        assertThat(crash.operatorDid()).startsWith("promoted n");
        assertThat(crash.operatorMillis()).isNotNull();
        assertThat(crash.acknowledged()).isGreaterThanOrEqualTo(MESSAGES);
        var split = Objects.requireNonNull(result.splitBrain());
        assertThat(split.tried()).isTrue();
        assertThat(split.twoWriters()).isTrue();
        assertThat(split.lost()).isPositive();
    }
}
