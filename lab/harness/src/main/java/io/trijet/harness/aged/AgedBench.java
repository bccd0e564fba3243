// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.bench.Progress;
import io.trijet.harness.disk.BenchDisk;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// What all measurements of one run share. `window` is the longest time that a producer is measured beside a backlog or
/// a rebuild.
record AgedBench(
        BenchDisk disk,
        List<Duration> latencies,
        Set<AgedPart> parts,
        Duration window,
        AgedReport report,
        Progress progress) {
    /// A measurement, which adds its results to a column of the report.
    interface Measurement {
        void run(AgedReport.Column column) throws Failure, IOException, InterruptedException;
    }

    /// Runs a measurement with slow reads. Everything else runs at the disk's full speed, to save time.
    void measure(String subject, Duration latency, Measurement measurement)
            throws Failure, IOException, InterruptedException {
        disk.setLatency(latency);
        try {
            measurement.run(report.column(subject, latency));
        } finally {
            disk.setLatency(Duration.ZERO);
        }
    }

    /// Returns the latencies at which a part is measured; none if it is not selected.
    List<Duration> latenciesOf(AgedPart part) {
        return parts.contains(part) ? latencies : List.of();
    }
}
