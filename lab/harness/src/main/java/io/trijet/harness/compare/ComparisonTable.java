// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.compare.Contender.Product;
import io.trijet.harness.compare.Ratio.Figure;
import io.trijet.protocol.text.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The comparison table, with the modes as columns. If another product is compared, its row is below Trijet's, followed
/// by their ratio. A cell that was not measured says so. Pure.
final class ComparisonTable {
    private static final String NOT_TRIED = "not tried";

    private ComparisonTable() {}

    /// One row of the table: its title, its product, and a cell for each mode. `system` is empty if there is only
    /// one product.
    record Row(String title, String system, List<String> cells) {
        Row {
            cells = List.copyOf(cells);
        }
    }

    /// The definition of a table row: its title and the function that formats its cells. If `figure` is not null,
    /// extra rows show that metric's range over the runs and its ratio between the products.
    private record RowDefinition(
            String title,
            Function<ModeResult, String> cell,
            @Nullable Figure figure) {
        RowDefinition(String title, Function<ModeResult, String> cell) {
            this(title, cell, null);
        }
    }

    private static final List<RowDefinition> TOPICS = List.of(
            new RowDefinition("write TPS", result -> Figure.THROUGHPUT.text(result.tps()), Figure.THROUGHPUT),
            new RowDefinition("latency P50 / P99 / P99.9 ms", ComparisonTable::latency, Figure.P99),
            new RowDefinition(
                    "broker CPU s per million", result -> Figure.CPU.text(result.cpuSecondsPerMillion()), Figure.CPU),
            new RowDefinition("not acknowledged, without faults", ComparisonTable::notAcknowledged),
            new RowDefinition(
                    "acknowledged, leader killed midway", result -> crash(result, crash -> "" + crash.acknowledged())),
            new RowDefinition(
                    "lost", result -> crash(result, crash -> "" + crash.proof().lost())),
            new RowDefinition(
                    "duplicated",
                    result -> crash(result, crash -> "" + crash.proof().duplicated())),
            new RowDefinition(
                    "rejected / unknown sends",
                    result -> crash(result, crash -> crash.failed() + " / " + crash.unknown())),
            new RowDefinition("lost when the disk fails too", ComparisonTable::disk),
            new RowDefinition("failover", result -> crash(result, crash -> crash.automatic() ? "automatic" : "manual")),
            new RowDefinition("switch time", result -> crash(result, ComparisonTable::switchTime)),
            new RowDefinition("operator action", result -> crash(result, ComparisonTable::operator)),
            new RowDefinition(
                    "split brain tried",
                    result -> split(result, split -> split.twoWriters() ? "two writers" : "one writer")),
            new RowDefinition(
                    "acknowledged by old / new side",
                    result -> split(result, split -> split.oldSide() + " / " + split.newSide())),
            new RowDefinition("lost after healing", result -> split(result, split -> "" + split.lost())));

    static List<Row> rows(Comparison.Result comparison) {
        var ours = comparison.modes().stream().filter(ModeResult::isOurs).toList();
        var theirs = comparison.modes().stream().filter(mode -> !mode.isOurs()).toList();
        var rows = new ArrayList<Row>();
        for (var topic : TOPICS) {
            addSystem(rows, topic, ours, theirs.isEmpty() ? "" : Product.TRIJET.title());
            if (theirs.isEmpty()) continue;
            addSystem(rows, topic, theirs, Product.ROCKETMQ.title());
            var figure = topic.figure();
            if (figure == null) continue;
            rows.add(new Row(
                    topic.title(),
                    figure == Figure.P99 ? "ratio of P99" : "ratio",
                    ours.stream().map(mode -> ratio(comparison, mode, figure)).toList()));
        }
        return List.copyOf(rows);
    }

    private static void addSystem(List<Row> rows, RowDefinition topic, List<ModeResult> results, String system) {
        rows.add(new Row(
                topic.title(), system, results.stream().map(topic.cell()).toList()));
        var figure = topic.figure();
        if (figure == null || results.stream().allMatch(result -> result.runs().size() < 2)) return;
        var what = (figure == Figure.P99 ? "P99 " : "") + "min..max";
        rows.add(new Row(
                topic.title(),
                system.isEmpty() ? what : system + " " + what,
                results.stream().map(result -> spread(result, figure)).toList()));
    }

    private static String spread(ModeResult result, Figure figure) {
        var values = result.runs().stream().mapToDouble(figure::of).summaryStatistics();
        return figure.text(values.getMin()) + ".." + figure.text(values.getMax());
    }

    private static String ratio(Comparison.Result comparison, ModeResult ours, Figure figure) {
        return comparison.ratios().stream()
                .filter(ratio ->
                        ratio.mode().equals(ours.mode()) && ratio.figure().equals(figure.word()))
                .map(ComparisonTable::text)
                .findFirst()
                .orElse("-");
    }

    private static String text(Ratio ratio) {
        var text = String.format(Locale.ROOT, "%.2fx", ratio.median());
        if (ratio.rounds().size() == 1) return text;
        return text + String.format(Locale.ROOT, " (%.2f..%.2f)", ratio.min(), ratio.max());
    }

    private static String notAcknowledged(ModeResult result) {
        return "" + result.runs().stream().mapToLong(Run::notAcknowledged).sum();
    }

    private static String latency(ModeResult result) {
        return number(result.p50Millis()) + " / " + number(result.p99Millis()) + " / " + number(result.p999Millis());
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    private static String crash(ModeResult result, Function<CrashPass.Result, String> cell) {
        var crash = result.crash();
        return crash == null ? NOT_TRIED : cell.apply(crash);
    }

    private static String switchTime(CrashPass.Result crash) {
        var millis = crash.switchMillis();
        return millis == null ? "not in " + crash.handsOffMillis() / 1_000 + " s" : millis + " ms";
    }

    private static String operator(CrashPass.Result crash) {
        if (crash.automatic()) return "-";
        var after = crash.operatorMillis();
        return crash.operatorDid() + (after == null ? ", without success" : ": " + after + " ms");
    }

    private static String disk(ModeResult result) {
        var disk = result.diskLoss();
        return disk == null ? NOT_TRIED : disk.lost() + " of " + disk.acknowledged();
    }

    private static String split(ModeResult result, Function<SplitBrain.Result, String> cell) {
        var split = result.splitBrain();
        if (split == null) return NOT_TRIED;
        return split.tried() ? cell.apply(split) : NOT_TRIED + ": " + split.why();
    }

    /// Formats one mode's result as `title: value` lines, omitting what was not measured. The lines are shown
    /// before the whole table is ready.
    static List<String> lines(ModeResult result) {
        return TOPICS.stream()
                .filter(topic -> !topic.cell().apply(result).equals(NOT_TRIED))
                .map(topic -> topic.title() + ": " + topic.cell().apply(result))
                .toList();
    }

    /// Formats the table as plain text for a terminal.
    static String text(Comparison.Result comparison) {
        var rows = rows(comparison);
        boolean hasSystems = rows.stream().anyMatch(row -> !row.system().isEmpty());
        var header = new ArrayList<String>(hasSystems ? List.of("", "") : List.of(""));
        for (var result : comparison.modes())
            if (result.isOurs()) header.add(result.mode().toUpperCase(Locale.ROOT));
        var table = new TextTable(header.toArray(String[]::new));
        var last = "";
        for (var row : rows) {
            var cells = new ArrayList<Object>();
            cells.add(row.title().equals(last) ? "" : row.title());
            if (hasSystems) cells.add(row.system());
            cells.addAll(row.cells());
            table.row(cells.toArray());
            last = row.title();
        }
        return table + (comparison.hasPeer() ? "\n" + footnotes(comparison) : "");
    }

    /// Returns the footnotes needed to interpret the ratios.
    private static String footnotes(Comparison.Result comparison) {
        var text = new StringBuilder("ratio: Trijet's result divided by RocketMQ's, per run; median of the runs\n");
        for (var result : comparison.modes())
            text.append(result.contender().fullLabel() + ": " + result.cluster() + "\n");
        for (var line : comparison.software()) text.append(line + "\n");
        return text + "load average before the start: " + comparison.machine().loadBefore()
                + " (above 0.5 means other processes were running)\n";
    }
}
