// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.rounds.MedianRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Trijet's result divided by the other product's, in one mode: `throughput` (higher is better for Trijet), `p99` and
/// `cpu` (lower is better). A round is one run of Trijet and the following run of the other product; `median`, `min`
/// and `max` are taken over the rounds.
public record Ratio(
        String mode, String system, String figure, double median, double min, double max, List<Double> rounds) {
    private static final double UNIT = 1_000;

    public Ratio {
        rounds = List.copyOf(rounds);
    }

    /// Returns the ratio of Trijet's result to the other product's for each metric. Skips runs in which the other
    /// product's value is 0.
    static List<Ratio> all(ModeResult ours, ModeResult theirs) {
        var ratios = new ArrayList<Ratio>();
        for (var figure : Figure.values()) {
            var rounds = new ArrayList<Double>();
            for (int i = 0; i < ours.runs().size(); i++) {
                double their = figure.of(theirs.runs().get(i));
                if (their > 0) rounds.add(rounded(figure.of(ours.runs().get(i)) / their));
            }
            if (!rounds.isEmpty()) ratios.add(of(ours.mode(), theirs.system(), figure, rounds));
        }
        return List.copyOf(ratios);
    }

    private static Ratio of(String mode, String system, Figure figure, List<Double> rounds) {
        var range = MedianRange.of(rounds);
        return new Ratio(mode, system, figure.word(), rounded(range.median()), range.min(), range.max(), rounds);
    }

    private static double rounded(double value) {
        return Math.round(value * UNIT) / UNIT;
    }

    /// A metric that is measured in each benchmark run and can be compared between products.
    enum Figure {
        THROUGHPUT("throughput", "%,.0f"),
        P99("p99", "%.1f"),
        CPU("cpu", "%.1f");

        private final String word;
        private final String format;

        Figure(String word, String format) {
            this.word = word;
            this.format = format;
        }

        /// Returns the name used in JSON.
        String word() {
            return word;
        }

        double of(Run run) {
            return switch (this) {
                case THROUGHPUT -> run.tps();
                case P99 -> run.p99Millis();
                case CPU -> run.cpuSecondsPerMillion();
            };
        }

        String text(double value) {
            return String.format(Locale.ROOT, format, value);
        }
    }
}
