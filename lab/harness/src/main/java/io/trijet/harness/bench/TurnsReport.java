// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.harness.rounds.MedianRange;
import io.trijet.protocol.text.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The results of clusters that were measured in turns. Its JSON is the output of `bench turns -o json`. `errors` has
/// one sentence for each cluster that did not acknowledge everything; there are no ratios then. Immutable.
record TurnsReport(String command, List<Column> clusters, List<String> errors, BenchReport.Machine machine) {
    /// One cluster's column in the report. `figures` has the median and range of each metric over all rounds,
    /// omitting metrics that any round lacks. `ratios` compares the clusters round by round: the first cluster's
    /// value divided by this cluster's.
    record Column(
            String name,
            String target,
            String client,
            Map<String, MedianRange> figures,
            Map<String, MedianRange> ratios) {}

    /// The result of one short benchmark run on one cluster. `othersPercent` is the CPU that the idle clusters used
    /// meanwhile, in percent of one core; it disturbs the measurement.
    record Turn(BenchReport report, double othersPercent) {}

    private record Figure(String key, String title, Function<Turn, Optional<Double>> value) {
        /// Creates a metric that is read from a run's report. The metric is absent if no send was acknowledged,
        /// because latency and cost per message are then undefined.
        static Figure of(String key, String title, ToDoubleFunction<BenchReport> value) {
            return new Figure(
                    key,
                    title,
                    turn -> Optional.of(turn.report)
                            .filter(report -> report.outcomes().acknowledged() > 0)
                            .map(value::applyAsDouble));
        }

        static Figure of(WorkCount count) {
            return new Figure(
                    count.key,
                    count.title + " per 1,000",
                    turn -> Optional.ofNullable(
                            turn.report.perThousandMessages().get(count.key)));
        }

        /// Returns this metric's value in each of the given benchmark runs, or an empty list if any run lacks
        /// it.
        List<Double> in(List<Turn> turns) {
            var values =
                    turns.stream().flatMap(turn -> value.apply(turn).stream()).toList();
            return values.size() == turns.size() ? values : List.of();
        }
    }

    private static final List<Figure> COMPARED = List.of(
            Figure.of("messagesPerSecond", "messages/s", BenchReport::messagesPerSecond),
            Figure.of("p99Millis", "p99 ms", turn -> turn.latencyMillis().p99()),
            Figure.of(
                    "brokerCpu", "broker CPU s per million", turn -> turn.cpu().brokersPerMillion()),
            Figure.of(
                    "clientCpu",
                    "client CPU s per million",
                    turn -> turn.cpu().client().secondsPerMillion()));
    private static final Figure OTHERS = new Figure(
            "othersPercent", "% of a core used by the other clusters", turn -> Optional.of(turn.othersPercent));
    private static final List<Figure> ALL = Stream.of(
                    COMPARED.stream(), Stream.of(WorkCount.values()).map(Figure::of), Stream.of(OTHERS))
            .flatMap(figures -> figures)
            .toList();

    /// Builds the report. `turns` has one list for each of the `names`, in the order of the rounds.
    static TurnsReport of(String command, List<String> names, List<List<Turn>> turns) {
        var errors = IntStream.range(0, names.size())
                .mapToObj(i -> error(names.get(i), turns.get(i)))
                .flatMap(Optional::stream)
                .toList();
        var columns = new ArrayList<Column>();
        for (int i = 0; i < names.size(); i++) {
            var own = turns.get(i);
            var ratios = i == 0 || !errors.isEmpty() ? Map.<String, MedianRange>of() : ratios(turns.getFirst(), own);
            columns.add(new Column(
                    names.get(i),
                    own.getFirst().report.target(),
                    own.getFirst().report.client(),
                    figures(own),
                    ratios));
        }
        return new TurnsReport(
                command,
                List.copyOf(columns),
                errors,
                turns.getFirst().getFirst().report.machine());
    }

    private static Optional<String> error(String name, List<Turn> turns) {
        return turns.stream()
                .map(Turn::report)
                .filter(turn -> turn.outcomes().acknowledged() != turn.messages())
                .findFirst()
                .map(turn -> name + " acknowledged only " + turn.outcomes().acknowledged() + " of " + turn.messages()
                        + " messages in a turn: " + turn.outcomes().firstError());
    }

    private static Map<String, MedianRange> figures(List<Turn> turns) {
        var figures = new LinkedHashMap<String, MedianRange>();
        for (var figure : ALL) {
            var values = figure.in(turns);
            if (!values.isEmpty()) figures.put(figure.key, MedianRange.of(values));
        }
        return figures;
    }

    private static Map<String, MedianRange> ratios(List<Turn> first, List<Turn> other) {
        var ratios = new LinkedHashMap<String, MedianRange>();
        for (var figure : COMPARED) {
            var above = figure.in(first);
            var below = figure.in(other);
            if (below.contains(0.0)) continue;
            var each = IntStream.range(0, below.size()).mapToObj(i -> above.get(i) / below.get(i));
            ratios.put(figure.key, MedianRange.of(each.toList()));
        }
        return ratios;
    }

    String toText() {
        var text = new StringBuilder();
        for (var column : clusters)
            text.append(column.name + ": " + column.target + "; " + column.client + " client\n");
        var medians = table("MEDIAN OF THE TURNS", clusters, ALL, Column::figures, TurnsReport::median);
        text.append("\n").append(medians).append("\n");
        if (errors.isEmpty()) {
            var title = clusters.getFirst().name + " DIVIDED BY";
            var others = clusters.subList(1, clusters.size());
            text.append(table(title, others, COMPARED, Column::ratios, MedianRange::toText));
            text.append("per round: median, with minimum and maximum\n\n");
        }
        for (var error : errors) text.append(error).append("\n");
        return text + machine.toText();
    }

    private static String median(MedianRange range) {
        return String.format(Locale.ROOT, range.median() < 1_000 ? "%.1f" : "%,.0f", range.median());
    }

    private static TextTable table(
            String title,
            List<Column> columns,
            List<Figure> figures,
            Function<Column, Map<String, MedianRange>> values,
            Function<MedianRange, String> format) {
        var table = new TextTable(row(title, columns.stream().map(Column::name)));
        for (var figure : figures) {
            var cells = columns.stream()
                    .map(column -> Optional.ofNullable(values.apply(column).get(figure.key)))
                    .map(range -> range.map(format).orElse("-"));
            table.row((Object[]) row(figure.title, cells));
        }
        return table;
    }

    private static String[] row(String first, Stream<String> rest) {
        return Stream.concat(Stream.of(first), rest).toArray(String[]::new);
    }
}
