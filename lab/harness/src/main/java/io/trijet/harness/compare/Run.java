// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.bench.BenchReport;
import io.trijet.harness.rounds.MedianRange;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The results of one of several speed passes. `notAcknowledged`: sends with any other outcome.
public record Run(
        double tps,
        double p50Millis,
        double p99Millis,
        double p999Millis,
        double cpuSecondsPerMillion,
        double clientCpuSecondsPerMillion,
        long notAcknowledged,
        double loadBefore) {
    static Run of(BenchReport report) {
        var latency = report.latencyMillis();
        return new Run(
                report.messagesPerSecond(),
                latency.p50(),
                latency.p99(),
                latency.p999(),
                report.cpu().brokersPerMillion(),
                report.cpu().client().secondsPerMillion(),
                report.messages() - report.outcomes().acknowledged(),
                report.machine().loadBefore());
    }

    /// Returns the median of a figure over the runs; for an even number of runs, the mean of the two middle values.
    static double median(List<Run> runs, ToDoubleFunction<Run> figure) {
        return MedianRange.of(runs.stream().map(figure::applyAsDouble).toList()).median();
    }
}
