// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.machine.ProcessUsage;
import java.util.List;
import java.util.Optional;

/// Measures a whole turn, from its unmeasured start until its data is on disk. Immutable.
final class TurnMeter {
    private static final List<Long> CLIENT = List.of(ProcessHandle.current().pid());

    private final BenchTarget target;
    private final List<Long> otherBrokers;
    private final long startNanos = System.nanoTime();
    private final long clientNanosBefore = cpuNanos(CLIENT);
    private final long compilerNanosBefore = compilerNanos();
    private final long othersNanosBefore;
    private final Optional<Long> diskBytesBefore;

    /// `othersPercent` is the CPU that the idle clusters used, in percent of one core; it disturbs the measurement.
    /// `clientCompilerPercent` is the JIT compilers' share of this process's CPU time.
    record Usage(double othersPercent, double clientCompilerPercent, Optional<Double> diskBytesPerPayloadByte) {}

    /// Starts the meter. `otherBrokers` are the process ids of the idle clusters.
    TurnMeter(BenchTarget target, List<Long> otherBrokers) {
        this.target = target;
        this.otherBrokers = otherBrokers;
        othersNanosBefore = cpuNanos(otherBrokers);
        diskBytesBefore = diskBytes();
    }

    Usage used(long payloadBytes) {
        var written = diskBytesBefore.flatMap(before -> diskBytes().map(after -> after - before));
        return new Usage(
                percent(cpuNanos(otherBrokers) - othersNanosBefore, System.nanoTime() - startNanos),
                percent(compilerNanos() - compilerNanosBefore, cpuNanos(CLIENT) - clientNanosBefore),
                written.filter(_ -> payloadBytes > 0).map(bytes -> (double) bytes / payloadBytes));
    }

    /// Returns 0 for a negative part, which results when a thread or a process has ended.
    private static double percent(long part, long whole) {
        return part <= 0 || whole <= 0 ? 0 : 100.0 * part / whole;
    }

    private Optional<Long> diskBytes() {
        return target.directory().flatMap(KernelCounters::diskOf).map(KernelCounters.DiskWrites::bytes);
    }

    private static long cpuNanos(List<Long> pids) {
        return pids.stream()
                .mapToLong(pid -> ProcessUsage.cpuNanos(pid).orElse(0))
                .sum();
    }

    private static long compilerNanos() {
        return KernelCounters.cpuMicros(CLIENT, WorkCounters.COMPILERS).orElse(0) * 1_000;
    }
}
