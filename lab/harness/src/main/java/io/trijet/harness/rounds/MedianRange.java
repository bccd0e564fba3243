// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.rounds;

import java.util.List;
import java.util.Locale;

/// The median, the smallest and the largest value of a figure that was measured in several rounds.
public record MedianRange(double median, double min, double max) {
    /// Returns the median and range of `values`, which must not be empty.
    public static MedianRange of(List<Double> values) {
        var sorted = values.stream().sorted().toList();
        double median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
        return new MedianRange(median, sorted.getFirst(), sorted.getLast());
    }

    /// Formats the median and range, as in `1.25 (1.10-1.31)`.
    public String toText() {
        return String.format(Locale.ROOT, "%.2f (%.2f-%.2f)", median, min, max);
    }
}
