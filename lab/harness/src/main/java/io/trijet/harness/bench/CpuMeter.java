// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.machine.ProcessUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/// Measures the CPU time that the brokers and this process have used since the meter was started.
final class CpuMeter {
    private static final long OWN_PID = ProcessHandle.current().pid();

    private final Map<String, Long> brokers;
    private final Map<Long, Long> before = new HashMap<>();

    /// Starts the meter. `brokers` holds the brokers' process ids, by name.
    CpuMeter(Map<String, Long> brokers) {
        this.brokers = brokers;
        for (long pid : brokers.values()) before.put(pid, nanos(pid));
        before.put(OWN_PID, nanos(OWN_PID));
    }

    private static long nanos(long pid) {
        return ProcessUsage.cpuNanos(pid).orElse(0);
    }

    /// Returns the CPU time used so far, in total and per million messages. A broker that has exited is reported as
    /// 0.
    BenchReport.Cpu used(long messages) {
        var used = new ArrayList<BenchReport.ProcessCpu>();
        double all = 0;
        for (var broker : brokers.entrySet()) {
            long nanos = since(broker.getValue());
            all += nanos / 1e9;
            used.add(BenchReport.ProcessCpu.of(broker.getKey(), broker.getValue(), nanos, messages));
        }
        var client = BenchReport.ProcessCpu.of("client", OWN_PID, since(OWN_PID), messages);
        return new BenchReport.Cpu(used, BenchReport.perMillion(all, messages), client);
    }

    private long since(long pid) {
        return Math.max(0, nanos(pid) - before.getOrDefault(pid, 0L));
    }
}
