// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.chaos;

import io.trijet.harness.chaos.ChaosResult.FaultSpan;
import io.trijet.harness.compare.HtmlPage;
import java.util.List;
import java.util.Locale;

/// Renders runs as one self-contained HTML file. Each run has a timeline of its faults above a chart of acknowledged
/// sends per second. Pure.
final class TimelinePage {
    private static final int WIDTH = 1_000;
    private static final int LEFT = 240;
    private static final int LANE = 18;
    private static final int CHART = 120;

    private TimelinePage() {}

    static String html(List<ChaosResult> results) {
        var body = new StringBuilder(
                "<h1>Trijet: chaos</h1>\n<pre>" + HtmlPage.escaped(ResultTable.text(results)) + "</pre>\n");
        for (var result : results) append(body, result);
        return HtmlPage.of("Trijet: chaos", body);
    }

    private static void append(StringBuilder body, ChaosResult result) {
        body.append("<h2>"
                + HtmlPage.escaped(result.scenario() + ", mode " + result.mode() + ": "
                        + result.verdict().name().toLowerCase(Locale.ROOT).replace('_', ' '))
                + "</h2>\n");
        if (!result.why().isEmpty()) body.append("<p>" + HtmlPage.escaped(result.why()) + "</p>\n");
        if (result.course().isEmpty()) return;
        body.append(
                "<p>What the mode allows here: " + HtmlPage.escaped(result.allowed()) + ".</p>\n" + timeline(result));
        body.append("<details><summary>What happened</summary>\n<pre>");
        for (var event : result.events())
            body.append(HtmlPage.escaped(String.format(Locale.ROOT, "%6.1f s  %s%n", event.seconds(), event.what())));
        body.append("</pre></details>\n");
        if (!result.refusals().isEmpty()) {
            body.append("<details><summary>Client errors for unacknowledged sends</summary>\n<pre>");
            for (var rejection : result.refusals())
                body.append(
                        HtmlPage.escaped(String.format(Locale.ROOT, "%6d  %s%n", rejection.count(), rejection.what())));
            body.append("</pre></details>\n");
        }
        result.examples()
                .forEach((check, named) -> body.append("<h3>" + HtmlPage.escaped(check) + "</h3>\n<pre>"
                        + HtmlPage.escaped(String.join("\n", named)) + "</pre>\n"));
    }

    private static String timeline(ChaosResult result) {
        double seconds = Math.max(1, result.seconds());
        int height = LANE * result.faults().size() + CHART + 40;
        var svg = new StringBuilder("<svg viewBox=\"0 0 " + WIDTH + " " + height
                + "\" role=\"img\" aria-label=\"faults, and acknowledged sends per second\">\n");
        for (int i = 0; i < result.faults().size(); i++)
            lane(svg, result.faults().get(i), i * LANE, seconds);
        rate(svg, result, LANE * result.faults().size(), seconds);
        return svg.append("</svg>\n").toString();
    }

    private static void lane(StringBuilder svg, FaultSpan fault, int y, double seconds) {
        double from = place(fault.from(), seconds);
        double width = Math.max(2, place(fault.to(), seconds) - from);
        svg.append(HtmlPage.svgText(0, y + 13, fault.what()));
        svg.append("<rect class=\"" + (fault.bit() ? "fault" : "missed") + "\" x=\"" + HtmlPage.svgNumber(from)
                + "\" y=\"" + (y + 3)
                + "\" width=\"" + HtmlPage.svgNumber(width) + "\" height=\"" + (LANE - 6) + "\"><title>"
                + HtmlPage.escaped(fault.what() + ": " + fault.silentMillis() + " ms without an acknowledgement")
                + "</title></rect>\n");
    }

    private static void rate(StringBuilder svg, ChaosResult result, int top, double seconds) {
        long max = result.course().stream()
                .mapToLong(ChaosResult.Course::acknowledged)
                .max()
                .orElse(1);
        int bottom = top + CHART + 20;
        var points = new StringBuilder();
        for (var point : result.course())
            points.append(HtmlPage.svgNumber(place(point.second(), seconds)) + ","
                    + HtmlPage.svgNumber(bottom - (double) CHART * point.acknowledged() / Math.max(1, max)) + " ");
        svg.append(HtmlPage.svgText(0, bottom - CHART / 2, "acknowledged per second, max " + max));
        svg.append("<path class=\"axis\" d=\"M" + LEFT + " " + bottom + "H" + WIDTH + "\"/>\n");
        svg.append("<polyline class=\"rate\" points=\"" + points.toString().strip() + "\"/>\n");
        for (int tick = 0; tick <= seconds; tick += 10)
            svg.append(HtmlPage.svgText(place(tick, seconds), bottom + 16, tick + " s"));
    }

    private static double place(double at, double seconds) {
        return LEFT + Math.min(1, at / seconds) * (WIDTH - LEFT - 20);
    }
}
