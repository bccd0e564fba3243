// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.earlier;

import io.trijet.harness.rounds.MedianRange;
import io.trijet.protocol.text.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Function;

/// The results of the current build and of an earlier commit, per round, and their ratios. Its JSON is the output of
/// `bench --against COMMIT -o json`. Immutable.
record BuildComparison(String commit, String command, List<Round> rounds, List<Ratio> ratios) {
    /// One run of each build.
    record Round(BuildFigures present, BuildFigures earlier) {}

    /// The ratio of the current build's result to the earlier build's: median, minimum and maximum over the rounds.
    record Ratio(String figure, double median, double min, double max) {}

    private record Figure(String title, String format, Function<BuildFigures, OptionalDouble> value) {}

    private static final List<Figure> FIGURES = List.of(
            new Figure("messages/s", "%,.0f", run -> OptionalDouble.of(run.messagesPerSecond())),
            new Figure("p99 ms", "%.1f", BuildFigures::p99Millis),
            new Figure("broker CPU s per million", "%.1f", run -> OptionalDouble.of(run.brokerCpuPerMillion())));

    BuildComparison {
        rounds = List.copyOf(rounds);
        ratios = List.copyOf(ratios);
    }

    BuildComparison(String commit, String command, List<Round> rounds) {
        this(commit, command, rounds, ratios(rounds));
    }

    boolean isWhole() {
        return rounds.stream()
                .allMatch(round -> round.present().isWhole() && round.earlier().isWhole());
    }

    private static List<Ratio> ratios(List<Round> rounds) {
        var ratios = new ArrayList<Ratio>();
        for (var figure : FIGURES) {
            var values = new ArrayList<Double>();
            for (var round : rounds) {
                var now = figure.value().apply(round.present());
                var before = figure.value().apply(round.earlier());
                if (now.isPresent() && before.orElse(0) > 0) values.add(now.getAsDouble() / before.getAsDouble());
            }
            if (values.isEmpty()) continue;
            var range = MedianRange.of(values);
            ratios.add(new Ratio(figure.title(), range.median(), range.min(), range.max()));
        }
        return ratios;
    }

    /// Formats the comparison as a text table.
    String toText() {
        var table = new TextTable("", "PRESENT", commit.toUpperCase(Locale.ROOT), "RATIO");
        for (var figure : FIGURES) {
            ratios.stream()
                    .filter(ratio -> ratio.figure().equals(figure.title()))
                    .forEach(ratio -> table.row(
                            figure.title(),
                            spread(figure, Round::present),
                            spread(figure, Round::earlier),
                            String.format(Locale.ROOT, "%.2f (%.2f-%.2f)", ratio.median(), ratio.min(), ratio.max())));
        }
        return command + "\n\n" + table + "\nratio: the current build's result divided by the earlier one's,"
                + " per round: median, with minimum and maximum\n"
                + (isWhole() ? "" : "NOT every message of every run was acknowledged, or delivered\n");
    }

    private String spread(Figure figure, Function<Round, BuildFigures> whose) {
        var values = rounds.stream()
                .map(whose)
                .map(figure.value())
                .flatMapToDouble(OptionalDouble::stream)
                .summaryStatistics();
        var lowest = String.format(Locale.ROOT, figure.format(), values.getMin());
        var limit = String.format(Locale.ROOT, figure.format(), values.getMax());
        return lowest.equals(limit) ? lowest : lowest + "-" + limit;
    }
}
