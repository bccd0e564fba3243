// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Consecutive sends of the polite producer, numbered by their place in the list. Immutable.
record PoliteSends(List<Sample> samples) {
    /// How long latency must stay normal for the cluster to count as recovered.
    static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final double ALWAYS_NORMAL_MILLIS = 50;

    record Sample(long startNanos, long endNanos, SendEnd end) {
        boolean isAcknowledged() {
            return end.kind() == SendEnd.Kind.ACKNOWLEDGED;
        }

        double millis() {
            return (endNanos - startNanos) / 1e6;
        }
    }

    PoliteSends {
        samples = List.copyOf(samples);
    }

    PoliteSends startedBefore(long nanos) {
        return new PoliteSends(
                samples.stream().filter(sample -> sample.startNanos - nanos < 0).toList());
    }

    /// Returns a latency percentile by the nearest-rank method, including failed sends, or empty if there are no
    /// sends.
    Optional<Double> millisAt(int percentile) {
        return samples.stream()
                .map(Sample::millis)
                .sorted()
                .skip(Math.max(0, Math.ceilDiv(samples.size() * percentile, 100) - 1))
                .findFirst();
    }

    /// Returns the highest latency that counts as normal, assuming that these sends ran on an idle cluster.
    double normalMillis() {
        return Math.max(ALWAYS_NORMAL_MILLIS, 2 * millisAt(99).orElse(0.0));
    }

    /// Returns the time from the end of the load to the first full second of normal latency, or empty if there was
    /// none.
    Optional<Double> recoverySeconds(long loadEndNanos, double normalMillis) {
        long calmSince = loadEndNanos;
        for (var sample : samples) {
            if (sample.endNanos - loadEndNanos < 0) continue;
            if (!sample.isAcknowledged() || sample.millis() > normalMillis) calmSince = sample.endNanos;
            else if (sample.endNanos - calmSince >= CALM_NANOS) return Optional.of((calmSince - loadEndNanos) / 1e9);
        }
        return Optional.empty();
    }

    Map<String, Long> failures() {
        return samples.stream()
                .filter(sample -> !sample.isAcknowledged())
                .collect(Collectors.groupingBy(sample -> sample.end.describe(), TreeMap::new, Collectors.counting()));
    }

    IntStream acknowledgedNumbers() {
        return IntStream.range(0, samples.size())
                .filter(number -> samples.get(number).isAcknowledged());
    }
}
