// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trijet.harness.cluster.StartProgress.Observation;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class StartProgressTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final OptionalLong NO_LOG = OptionalLong.empty();

    /// Process 7 of `n0`.
    private static Map<String, Observation> n0(String waitsFor, OptionalLong logEnds, double cpuSeconds) {
        return Map.of("n0", new Observation(7, waitsFor, logEnds, (long) (cpuSeconds * SECOND)));
    }

    private static StartProgress after(Map<String, Observation> signs) {
        return StartProgress.initial(0).next(signs, SECOND);
    }

    private static long standsStillFor(StartProgress progress, long second) {
        return progress.standstill(second * SECOND).toSeconds();
    }

    /// As on a machine where a node gets a twentieth of a processor.
    @Test
    void small_amounts_of_cpu_time_before_the_log_is_read_add_up_to_progress() {
        var progress = after(n0("starts", NO_LOG, 0));
        for (int second = 2; second <= 20; second++)
            progress = progress.next(n0("starts", NO_LOG, (second - 1) * 0.05), second * SECOND);
        assertThat(standsStillFor(progress, 20)).isEqualTo(19);
        for (int second = 21; second <= 200; second++)
            progress = progress.next(n0("starts", NO_LOG, (second - 1) * 0.05), second * SECOND);
        assertThat(standsStillFor(progress, 200)).isLessThan(20);
    }

    @Test
    void an_idle_node_that_has_read_its_log_makes_no_progress() {
        var progress = after(n0("no majority", OptionalLong.of(96), 2))
                .next(n0("no majority", OptionalLong.of(96), 9), 50 * SECOND);
        assertThat(standsStillFor(progress, 50)).isEqualTo(49);
    }

    @Test
    void a_changed_reason_a_longer_log_or_a_new_process_counts_as_progress() {
        var progress = after(n0("group broker-a has no leader", OptionalLong.of(96), 2));
        assertThat(standsStillFor(progress.next(n0("", OptionalLong.of(96), 2), 30 * SECOND), 30))
                .isZero();
        assertThat(standsStillFor(
                        progress.next(n0("group broker-a has no leader", OptionalLong.of(97), 2), 30 * SECOND), 30))
                .isZero();
        var restarted = Map.of("n0", new Observation(8, "group broker-a has no leader", OptionalLong.of(96), 0));
        assertThat(standsStillFor(progress.next(restarted, 30 * SECOND), 30)).isZero();
    }

    @Test
    void a_reason_that_changes_only_in_its_seconds_is_not_progress() {
        var progress = after(n0("n1 is silent for 3 s", OptionalLong.of(96), 2))
                .next(n0("n1 is silent for 40 s", OptionalLong.of(96), 2), 40 * SECOND);
        assertThat(standsStillFor(progress, 40)).isEqualTo(39);
    }

    @Test
    void progress_on_one_node_counts_for_the_cluster() {
        var still = new Observation(1, "starts", NO_LOG, 0);
        var progress = after(Map.of("n0", still, "n1", new Observation(2, "starts", NO_LOG, 0)))
                .next(Map.of("n0", still, "n1", new Observation(2, "", OptionalLong.of(0), 0)), 30 * SECOND);
        assertThat(standsStillFor(progress, 31)).isEqualTo(1);
    }

    @Test
    void the_description_groups_nodes_by_their_reason_for_waiting() {
        var recovering = new Observation(1, "the log is being recovered", NO_LOG, 0);
        var progress =
                after(Map.of("n0", recovering, "n1", recovering, "n2", new Observation(3, "", OptionalLong.of(0), 0)));
        assertThat(progress.describe(2 * SECOND)).isEqualTo("n0, n1: the log is being recovered; n2: ready");
        assertThat(progress.describe(21 * SECOND))
                .isEqualTo("no progress for 20 s; n0, n1: the log is being recovered; n2: ready");
    }
}
