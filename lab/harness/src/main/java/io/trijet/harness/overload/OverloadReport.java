// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.overload;

import io.trijet.harness.bench.BenchReport;
import io.trijet.protocol.text.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The results of `bench overload`; its JSON is the output of `-o json`. In the text, `?` is a figure that could not be
/// measured, and `-` one that does not apply. Immutable.
record OverloadReport(String command, List<Series> loads, BenchReport.Machine machine) {
    /// The results of all load steps for one kind of load, measured on a dedicated cluster.
    record Series(String load, String target, List<OverloadStep> steps) {}

    private record Row(String title, Function<OverloadStep, String> cell) {
        static Row of(String title, Function<OverloadStep, Number> figure) {
            return new Row(title, step -> whole(figure.apply(step)));
        }

        static Row ifKnown(String title, Function<OverloadStep, Optional<? extends Number>> figure) {
            return new Row(title, step -> whole(figure.apply(step)));
        }

        Row inOpenLoop() {
            return new Row(title, step -> step.offer().isClosedLoop() ? "-" : cell.apply(step));
        }
    }

    private static final List<Row> ROWS = List.of(
            Row.of("due/s", step -> step.offer().perSecond()).inOpenLoop(),
            Row.of("really offered/s", OverloadReport::offeredPerSecond),
            Row.ifKnown("useful/s", OverloadStep::usefulPerSecond),
            new Row(
                            "  of the peak",
                            step -> step.ofPeak().map(OverloadReport::fraction).orElse("?"))
                    .inOpenLoop(),
            Row.ifKnown("stored/s", step -> step.usage().storedPerSecond()),
            Row.of("dropped unsent", step -> step.sends().dropped()).inOpenLoop(),
            Row.of("busy", step -> step.sends().busy()),
            Row.of("timed out", step -> step.sends().timedOut()),
            Row.ifKnown("  stored anyway", step -> step.sends().storage().map(SendTotals.Storage::timedOut)),
            Row.of("  acknowledged late", step -> step.sends().acknowledgedLate()),
            Row.of("  busy late", step -> step.sends().busyLate()),
            Row.of("other failures", step -> step.sends().failed()),
            Row.ifKnown("slowest send, ms", step -> step.sends().slowestMillis()),
            Row.ifKnown("CPU of the nodes, % of a core", step -> step.usage().nodesPercent()),
            Row.ifKnown("CPU of the load, % of a core", step -> step.usage().loadPercent()),
            Row.of("  its garbage collection, ms", step -> step.usage().loadCollectionMillis()),
            Row.of("node exits", step -> step.exits().size()),
            Row.ifKnown("elections", OverloadStep::elections),
            Row.ifKnown("messages read back", step -> step.sends().storage().map(SendTotals.Storage::stored)),
            Row.ifKnown("acknowledged and lost", OverloadStep::lost),
            new Row(
                    "polite sends failed",
                    step -> sum(step.polite().failures()) + " of "
                            + step.polite().sends()),
            new Row("  p50/p99/max, ms", step -> latencies(step.polite())),
            Row.of("  consumed", step -> step.polite().consumed()),
            Row.ifKnown("  slowest delivery, ms", step -> step.polite().slowestDeliveryMillis()),
            new Row(
                    "health checks failed",
                    step -> step.health()
                            .map(health -> sum(health.failures()) + " of " + health.checks())
                            .orElse("?")),
            new Row(
                    "back to normal, s",
                    step -> step.recovery().map(OverloadReport::recovery).orElse("-")),
            Row.ifKnown("  normal is up to, ms", step -> step.recovery().map(OverloadStep.Recovery::normalMillis))
                    .inOpenLoop());

    /// Returns a step's main figures in one line, for progress output.
    static String summary(OverloadStep step) {
        var missed = step.aims().entrySet().stream()
                .filter(aim -> aim.getValue() == OverloadStep.Aim.MISSED)
                .map(Map.Entry::getKey)
                .toList();
        return whole(offeredPerSecond(step)) + " offered/s, " + whole(step.usefulPerSecond()) + " useful/s, "
                + whole(step.usage().storedPerSecond()) + " stored/s, "
                + whole(step.sends().busy()) + " busy, " + whole(step.sends().timedOut()) + " timed out, "
                + whole(step.sends().failed()) + " failed; polite p50/p99/max " + latencies(step.polite()) + " ms"
                + (missed.isEmpty() ? "" : "; aims missed: " + String.join(", ", missed));
    }

    String toText() {
        var text = new StringBuilder();
        for (var series : loads) {
            text.append(series.load + ": " + series.target + "\n\n")
                    .append(table(series.steps))
                    .append('\n');
            for (var step : series.steps) for (var note : notes(step)) text.append(step.name() + ": " + note + "\n");
            text.append('\n');
        }
        return text + "useful: acknowledged within 3 s, or stored if one-way; ?: unknown\n" + machine.toText();
    }

    private static TextTable table(List<OverloadStep> steps) {
        var table = new TextTable(cells(new Row("STEP", OverloadStep::name), steps));
        var aims = steps.stream()
                .flatMap(step -> step.aims().keySet().stream())
                .distinct()
                .map(aim -> new Row("aim: " + aim, step -> verdict(step, aim)));
        Stream.concat(ROWS.stream(), aims).forEach(row -> table.row((Object[]) cells(row, steps)));
        return table;
    }

    private static String[] cells(Row row, List<OverloadStep> steps) {
        return Stream.concat(Stream.of(row.title), steps.stream().map(row.cell)).toArray(String[]::new);
    }

    private static String verdict(OverloadStep step, String aim) {
        return switch (step.aims().get(aim)) {
            case MET -> "met";
            case MISSED -> "MISSED";
            case UNKNOWN -> "?";
            case null -> "-";
        };
    }

    private static List<String> notes(OverloadStep step) {
        var notes = new ArrayList<>(step.exits());
        if (step.sends().acknowledgedPerSecond() > 0)
            notes.add("acknowledged in time, by second: " + step.sends().acknowledgedBySecond());
        step.sends().failures().forEach((cause, count) -> notes.add("load, " + whole(count) + " times: " + cause));
        step.polite().failures().forEach((cause, count) -> notes.add("polite producer, " + count + " times: " + cause));
        step.health()
                .ifPresent(health -> health.failures()
                        .forEach((cause, count) -> notes.add("health check, " + count + " times: " + cause)));
        return notes;
    }

    private static double offeredPerSecond(OverloadStep step) {
        return (double) step.sends().offered() / step.offer().seconds();
    }

    private static String latencies(OverloadStep.Polite polite) {
        return whole(polite.p50Millis()) + "/" + whole(polite.p99Millis()) + "/" + whole(polite.maxMillis());
    }

    private static String recovery(OverloadStep.Recovery recovery) {
        return recovery.seconds()
                .map(OverloadReport::fraction)
                .orElse("not in " + OverloadStep.Recovery.WAIT.toSeconds());
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(count -> count).sum();
    }

    private static String fraction(double figure) {
        return String.format(Locale.ROOT, "%.2f", figure);
    }

    private static String whole(Number figure) {
        return String.format(Locale.ROOT, "%,.0f", figure.doubleValue());
    }

    private static String whole(Optional<? extends Number> figure) {
        return figure.isPresent() ? whole(figure.get()) : "?";
    }
}
