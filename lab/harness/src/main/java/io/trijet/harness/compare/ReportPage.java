// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import io.trijet.harness.bench.BenchReport;
import io.trijet.harness.bench.BenchReport.Quantile;
import io.trijet.harness.bench.RateSeries;
import io.trijet.harness.compare.Chart.Dot;
import io.trijet.harness.compare.Chart.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Renders a comparison as one self-contained HTML file: no external scripts, fonts or images. Pure.
final class ReportPage {
    private ReportPage() {}

    static String html(Comparison.Result result) {
        var modes = result.modes();
        var body = new StringBuilder();
        body.append("<h1>Trijet: comparison of the modes</h1>\n");
        body.append("<p>Every cell was measured in this run: <code>" + HtmlPage.escaped(result.command())
                + "</code></p>\n");
        body.append(table(result));
        section(body, "Throughput", "Acknowledged messages per second, without faults.", throughput(result));
        section(body, "Latency", "Send latency by percentile (the axis stretches the tail).", latency(result));
        if (modes.stream().anyMatch(mode -> mode.crash() != null))
            section(
                    body,
                    "The leader is killed midway",
                    "Acknowledged messages per second. The vertical lines mark the kill; " + staysDead(result),
                    crash(result));
        body.append(environment(result));
        return HtmlPage.of("Trijet: comparison", body);
    }

    /// Returns the chart caption that says that the killed leader stays down. It also lists the modes in which the
    /// leader had to be restarted because no other node could take over.
    private static String staysDead(Comparison.Result result) {
        var started = result.modes().stream()
                .filter(ReportPage::isStartedAgain)
                .map(mode -> HtmlPage.escaped(label(result, mode)))
                .toList();
        return "the killed node stays down until the end"
                + (started.isEmpty() ? "." : ", but was restarted in " + String.join(", ", started) + ".");
    }

    private static boolean isStartedAgain(ModeResult mode) {
        var crash = mode.crash();
        return crash != null && crash.operatorDid().startsWith(CrashScene.STARTED);
    }

    private static void section(StringBuilder body, String title, String text, String chart) {
        body.append("<h2>" + title + "</h2>\n<p>" + text + "</p>\n" + chart);
    }

    private static String table(Comparison.Result result) {
        var rows = ComparisonTable.rows(result);
        boolean hasSystems = rows.stream().anyMatch(row -> !row.system().isEmpty());
        var html = new StringBuilder("<table>\n<thead><tr><td></td>" + (hasSystems ? "<td></td>" : ""));
        for (var mode : result.modes())
            if (mode.isOurs()) html.append("<th scope=\"col\">" + HtmlPage.escaped(mode.mode()) + "</th>");
        html.append("</tr></thead>\n<tbody>\n");
        var last = "";
        for (var row : rows) {
            var title = row.title().equals(last) ? "" : row.title();
            html.append("<tr><th scope=\"row\">" + HtmlPage.escaped(title) + "</th>");
            if (hasSystems) html.append("<td>" + HtmlPage.escaped(row.system()) + "</td>");
            for (var cell : row.cells()) html.append("<td>" + HtmlPage.escaped(cell) + "</td>");
            html.append("</tr>\n");
            last = row.title();
        }
        html.append("</tbody>\n</table>\n");
        if (result.hasPeer())
            html.append("<p>A ratio is Trijet's result divided by RocketMQ's,"
                    + " per run; the median of the runs is shown.</p>\n");
        return html.toString();
    }

    private static String throughput(Comparison.Result result) {
        var axes = new Chart.Axes("seconds", "messages/s", Chart::plain);
        return speed(axes, result, speed -> rates(speed.course()));
    }

    private static String latency(Comparison.Result result) {
        var axes = new Chart.Axes("percentile", "ms", ReportPage::percentOfNines);
        return speed(axes, result, speed -> quantiles(speed.distribution()));
    }

    private static String speed(Chart.Axes axes, Comparison.Result result, Function<BenchReport, List<Dot>> dots) {
        var lines = result.modes().stream()
                .map(mode -> new Line(label(result, mode), dots.apply(mode.speed()), Optional.empty()))
                .toList();
        return Chart.svg(axes, lines);
    }

    private static String crash(Comparison.Result result) {
        var lines = new ArrayList<Line>();
        for (var mode : result.modes()) {
            var crash = mode.crash();
            if (crash != null)
                lines.add(new Line(label(result, mode), rates(crash.course()), Optional.of(crash.killedAtSeconds())));
        }
        return Chart.svg(new Chart.Axes("seconds", "messages/s", Chart::plain), lines);
    }

    private static String label(Comparison.Result result, ModeResult mode) {
        var contender = mode.contender();
        return result.hasPeer() ? contender.fullLabel() : contender.label();
    }

    /// Converts samples of a counter to rates per second.
    static List<Dot> rates(List<RateSeries.Point> course) {
        var dots = new ArrayList<Dot>();
        for (int i = 1; i < course.size(); i++) {
            var from = course.get(i - 1);
            var to = course.get(i);
            double seconds = to.seconds() - from.seconds();
            if (seconds > 0) dots.add(new Dot(to.seconds(), (to.count() - from.count()) / seconds));
        }
        return dots;
    }

    /// Maps percentiles to a logarithmic axis that stretches the tail: 0 % to 0, 90 % to 1, 99 % to 2, and 99.9 %
    /// to 3.
    private static List<Dot> quantiles(List<Quantile> distribution) {
        return distribution.stream()
                .filter(quantile -> quantile.percent() < 100)
                .map(quantile -> new Dot(-Math.log10(1 - quantile.percent() / 100), quantile.millis()))
                .toList();
    }

    private static String percentOfNines(double nines) {
        return Float.toString((float) (100 - 100 * Math.pow(10, -nines)));
    }

    private static String environment(Comparison.Result result) {
        var machine = result.machine();
        var html = new StringBuilder("<h2>Environment</h2>\n<ul>\n");
        item(html, machine.processors() + " processors, " + machine.system() + ", Java " + machine.java());
        item(
                html,
                "load average before the start: " + machine.loadBefore()
                        + " (above 0.5 means other processes were running)");
        for (var software : result.software()) item(html, software);
        for (var mode : result.modes()) {
            var speed = mode.speed();
            item(
                    html,
                    label(result, mode) + ": " + mode.cluster() + "; " + speed.client() + " client, " + speed.inFlight()
                            + " sends in flight, " + speed.messages() + " messages"
                            + (mode.runs().size() > 1
                                    ? " in each of " + mode.runs().size() + " runs"
                                    : "") + " of " + speed.sizeBytes() + " bytes after " + speed.warmupMessages()
                            + " warm-up messages");
        }
        return html.append("</ul>\n").toString();
    }

    private static void item(StringBuilder html, String text) {
        html.append("<li>" + HtmlPage.escaped(text) + "</li>\n");
    }
}
