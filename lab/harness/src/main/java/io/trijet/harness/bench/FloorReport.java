// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.bench;

import io.trijet.protocol.text.TextTable;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/// The results of one load on a cluster and on `FloorServer`. Its JSON is the output of `bench --floor -o json`.
record FloorReport(BenchReport measured, BenchReport floor) {
    boolean isAllAcknowledged() {
        return measured.outcomes().acknowledged() == measured.messages()
                && floor.outcomes().acknowledged() == floor.messages();
    }

    String toText() {
        var text =
                measured.toText() + "\nfloor: a program that only receives, writes and fsyncs the bodies three times\n";
        if (!floor.outcomes().firstError().isEmpty())
            return text + floor.outcomes().firstError() + "\n";
        var table = new TextTable("", "MEASURED", "FLOOR", "RATIO");
        addRow(table, "messages/s", BenchReport::messagesPerSecond);
        addRow(table, "p99 ms", report -> report.latencyMillis().p99());
        addRow(table, "broker CPU s per million", report -> report.cpu().brokersPerMillion());
        for (var count : WorkCount.values())
            if (measured.perThousandMessages().containsKey(count.key)
                    && floor.perThousandMessages().containsKey(count.key))
                addRow(
                        table,
                        count.title + " per 1,000",
                        report -> report.perThousandMessages().getOrDefault(count.key, 0.0));
        return text + table;
    }

    private void addRow(TextTable table, String title, ToDoubleFunction<BenchReport> figure) {
        double own = figure.applyAsDouble(measured);
        double least = figure.applyAsDouble(floor);
        table.row(title, number(own), number(least), least == 0 ? "-" : BenchReport.rounded(own / least));
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%,.1f", value);
    }
}
