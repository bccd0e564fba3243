// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.harness.machine.BackgroundCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The counts of `bench`, and the floor that it shows them beside.
final class WorkCountersTest {
    @TempDir
    private Path directory;

    @Test
    void metrics_are_summed_over_nodes_and_only_eden_counts_as_allocation() {
        var totals = WorkCounters.ofMetrics("""
                # HELP trijet_storage_fsync_seconds Log fsync latency
                trijet_storage_fsync_seconds_count{node="n0"} 40
                trijet_storage_fsync_seconds_sum{node="n0"} 0.5
                jvm_memory_pool_allocated_bytes_total{pool="Eden Space"} 1.5E9
                jvm_memory_pool_allocated_bytes_total{pool="Tenured Gen"} 7.0
                jvm_memory_pool_used_bytes{pool="Eden Space"} 300.0
                jvm_memory_pool_used_bytes{pool="Tenured Gen"} 9.0
                trijet_storage_fsync_seconds_count{node="n1"} 2
                """);

        assertThat(totals).isEqualTo(Map.of(WorkCount.FSYNCS, 42L, WorkCount.ALLOCATED_BYTES, 1_500_000_300L));
    }

    @Test
    void a_counter_that_is_unknown_or_went_back_is_left_out() {
        var before = new WorkCounters(Map.of(WorkCount.FSYNCS, 100L, WorkCount.CONTEXT_SWITCHES, 9L));
        var after = new WorkCounters(
                Map.of(WorkCount.FSYNCS, 350L, WorkCount.CONTEXT_SWITCHES, 5L, WorkCount.DISK_BYTES, 7L));

        assertThat(after.perThousand(before, 2_000)).isEqualTo(Map.of("fsyncs", 125.0));
        assertThat(after.perThousand(before, 0)).isEmpty();
        var idle = new WorkCounters(Map.of(WorkCount.FSYNCS, 3L));
        assertThat(idle.perThousand(idle, 10)).isEqualTo(Map.of("fsyncs", 0.0));
        assertThat(KernelCounters.readWriteCalls(List.of(-1L))).isEmpty();
        assertThat(KernelCounters.contextSwitches(List.of())).isEmpty();
        assertThat(KernelCounters.diskOf(Path.of("/proc"))).isEmpty();
    }

    @Test
    void cpu_time_is_counted_by_the_name_of_a_thread() {
        var own = List.of(ProcessHandle.current().pid());
        long compilers =
                KernelCounters.cpuMicros(own, Pattern.compile("C[12] Compiler")).orElseThrow();

        assertThat(KernelCounters.cpuMicros(own, Pattern.compile("")).orElseThrow())
                .isGreaterThan(compilers);
        assertThat(KernelCounters.cpuMicros(own, Pattern.compile("no such thread")))
                .isEmpty();
    }

    @Test
    void a_disks_statistics_are_read_with_and_without_flushes() {
        assertThat(KernelCounters.DiskWrites.parse("  1 2 3 4   50 6 70 8 0 9 10 0 0 0 0 11 12\n"))
                .isEqualTo(new KernelCounters.DiskWrites(61, 70 * 512));
        assertThat(KernelCounters.DiskWrites.parse("1 2 3 4 50 6 70 8 0 9 10").requests())
                .isEqualTo(50);
        assertThat(KernelCounters.deviceName(0xfe00)).isEqualTo("254:0");
        assertThat(KernelCounters.deviceName(0x11_032c)).isEqualTo("259:300");
    }

    @Test
    void the_floor_acknowledges_every_message_and_leaves_no_file() throws Exception {
        try (var load = FloorLoad.start(directory, FloorOptions.plain(1))) {
            // One send at a time, and in all more than the size of the files.
            var report = run(load, new LoadPlan("t", 40, 1 << 20, 1, 1, 0));

            assertThat(report.outcomes().acknowledged()).isEqualTo(40);
            assertThat(report.perThousandMessages().get("readWriteCalls")).isGreaterThan(9_000);
            assertThat(new FloorReport(report, report).toText()).containsPattern("messages/s .* 1.0\n");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    @Tag("long")
    void the_floor_serves_the_official_client_and_exits_without_the_harness() throws Exception {
        try (var floor = FloorProcess.start(directory, new FloorOptions(2, true, 1));
                var nameServer = FloorNameServer.start(floor, 4)) {
            var target = floor.target(nameServer.address());
            try (var load = OfficialLoad.start(target, false)) {
                var report = run(target, load, new LoadPlan("t", 200, 1024, 4, 8, 0));

                assertThat(report.outcomes().acknowledged()).isEqualTo(200);
            }
            for (var log : floor.logs()) log.close();
            assertThat(floor.server().process().waitFor()).isZero();
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_floor_that_dies_is_an_error_and_not_a_result() throws Exception {
        try (var load = FloorLoad.start(directory, FloorOptions.plain(2))) {
            var server = ProcessHandle.of(
                            load.target().brokers().values().iterator().next())
                    .orElseThrow();
            load.target().requireAlive();
            server.destroyForcibly();
            server.onExit().join();
            assertThatThrownBy(load.target()::requireAlive).hasMessageContaining("floor exited");

            var report = run(load, new LoadPlan("t", 100, 1024, 1, 4, 0));

            assertThat(report.outcomes().unknown()).isEqualTo(100);
            assertThat(new FloorReport(report, report).isAllAcknowledged()).isFalse();
            assertThat(new FloorReport(report, report).toText()).doesNotContain("RATIO");
        }
    }

    @Test
    void a_floor_that_cannot_start_gives_its_reason() throws Exception {
        var log = directory.resolve("log");
        var server = BackgroundCommand.start(log, List.of("sh", "-c", "echo No space left on device; exit 1"));
        try (var listener = FloorServer.listen()) {
            assertThatThrownBy(() -> FloorProcess.accept(listener, server.process(), log))
                    .hasMessage("No space left on device");
        } finally {
            server.end();
        }
    }

    private static BenchReport run(FloorLoad load, LoadPlan plan) throws Exception {
        return run(load.target(), load, plan);
    }

    private static BenchReport run(BenchTarget target, Load load, LoadPlan plan) throws Exception {
        return new BenchRun(target, load, plan, 0, Progress.NONE, Optional.empty(), BenchReport.Machine.here())
                .measure("bench");
    }
}
