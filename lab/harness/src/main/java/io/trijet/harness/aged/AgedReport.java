// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.aged;

import io.trijet.harness.cluster.NodeCommand;
import io.trijet.protocol.text.TextTable;
import io.trijet.tools.cli.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/// Collects the results of `bench aged`, and announces each as it arrives. Owned by one thread.
final class AgedReport {
    static final double MIB = 1 << 20;

    private final Consumer<String> progress;
    private final List<Figure> figures = new ArrayList<>();
    private final List<Sends> sends = new ArrayList<>();

    /// One number. `readMillis` is the latency added to the disk's reads; 0 if there is none, or it does not
    /// matter.
    record Figure(String subject, long readMillis, String what, double value) {}

    /// A producer's latency beside other work, and the elections and the brokers' disk reads in that time.
    record Sends(
            String subject,
            long readMillis,
            String beside,
            PacedProducer.Latency latency,
            long elections,
            long diskReadBytes) {}

    /// The report in JSON.
    record Document(String command, String machine, List<Figure> figures, List<Sends> sends) {}

    AgedReport(Consumer<String> progress) {
        this.progress = progress;
    }

    /// The results for one subject at one latency.
    record Column(AgedReport report, String subject, long readMillis) {
        void add(String what, double value) {
            report.figures.add(new Figure(subject, readMillis, what, value));
            announce(what + ": " + number(value));
        }

        void addSends(String beside, PacedProducer.Latency latency, long elections, long diskReadBytes) {
            report.sends.add(new Sends(subject, readMillis, beside, latency, elections, diskReadBytes));
            announce("sends beside " + beside + ": median " + number(latency.medianMillis()) + " ms, longest "
                    + number(latency.longestMillis()) + " ms");
        }

        Optional<Double> find(String what) {
            return report.figures.stream()
                    .filter(figure -> figure.subject.equals(subject)
                            && figure.readMillis == readMillis
                            && figure.what.equals(what))
                    .map(Figure::value)
                    .findFirst();
        }

        void announce(String text) {
            report.progress.accept(subject + (readMillis == 0 ? "" : " at " + readMillis + " ms") + ": " + text);
        }
    }

    Column column(String subject, Duration latency) {
        return new Column(this, subject, latency.toMillis());
    }

    Column column(String subject) {
        return column(subject, Duration.ZERO);
    }

    boolean hasElections() {
        return sends.stream().anyMatch(row -> row.elections > 0);
    }

    void print(Output output) {
        if (figures.isEmpty()) return;
        var machine = Runtime.getRuntime().availableProcessors() + " processors, heap per node "
                + NodeCommand.ofThisProcess().heap();
        output.print(
                new Document(output.originalCommand(), machine, figures, sends),
                () -> output.originalCommand() + "\n" + machine + "\n\n" + figureTable()
                        + (sends.isEmpty() ? "" : "\n" + sendTable()));
    }

    private TextTable figureTable() {
        var table = new TextTable("SUBJECT", "READ MS", "WHAT", "VALUE");
        for (var row : figures) table.row(row.subject, millis(row.readMillis), row.what, number(row.value));
        return table;
    }

    private TextTable sendTable() {
        var table = new TextTable(
                "SUBJECT", "READ MS", "SENDS BESIDE", "MEDIAN MS", "P99 MS", "LONGEST MS", "ELECTIONS", "MIB READ");
        for (var row : sends)
            table.row(
                    row.subject,
                    millis(row.readMillis),
                    row.beside,
                    number(row.latency.medianMillis()),
                    number(row.latency.p99Millis()),
                    number(row.latency.longestMillis()),
                    row.elections,
                    number(row.diskReadBytes / MIB));
        return table;
    }

    private static String millis(long readMillis) {
        return readMillis == 0 ? "-" : Long.toString(readMillis);
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 || value == Math.rint(value) ? "%,.0f" : "%.2f", value);
    }
}
