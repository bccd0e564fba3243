// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.DoubleFunction;

/// A line chart as self-contained SVG. Pure.
///
/// The lines differ in both colour and dash pattern, so that they can be distinguished without colour (palette: Okabe
/// and Ito).
final class Chart {
    private static final int WIDTH = 900;
    private static final int HEIGHT = 300;
    private static final int LEFT = 70;
    private static final int BOTTOM = 40;
    private static final int TOP = 46;
    private static final int TICKS = 5;
    private static final int LEGENDS_IN_A_ROW = 4;
    private static final List<String> COLOURS =
            List.of("#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#999999", "#b2a800");
    private static final List<String> DASHES =
            List.of("none", "8 3", "2 3", "8 3 2 3", "12 4", "4 4", "1 2", "12 4 2 4");

    private Chart() {}

    record Dot(double x, double y) {}

    /// One data series. `mark` is the x value at which the leader was killed, if it was.
    record Line(String name, List<Dot> dots, Optional<Double> mark) {
        Line {
            dots = List.copyOf(dots);
        }
    }

    /// Labels of the axes, and the format of numbers on the horizontal one.
    record Axes(String x, String y, DoubleFunction<String> text) {}

    static String plain(double value) {
        return value == Math.rint(value)
                ? String.format(Locale.ROOT, "%,.0f", value)
                : String.format(Locale.ROOT, "%.1f", value);
    }

    static String svg(Axes axes, List<Line> lines) {
        double right = largest(lines, true);
        double high = largest(lines, false);
        var svg = new StringBuilder("<svg viewBox=\"0 0 " + WIDTH + " " + HEIGHT + "\" role=\"img\" aria-label=\""
                + HtmlPage.escaped(axes.y() + " over " + axes.x()) + "\">\n");
        for (double y = 0; y <= high; y += step(high)) {
            double at = place(y, high, false);
            svg.append(rule(LEFT, at, WIDTH, at)).append(HtmlPage.svgText(4, at + 4, plain(y)));
        }
        for (double x = 0; x <= right; x += step(right))
            svg.append(HtmlPage.svgText(
                    place(x, right, true) - 12,
                    HEIGHT - BOTTOM + 16,
                    axes.text().apply(x)));
        svg.append(HtmlPage.svgText(LEFT, HEIGHT - 6, axes.x())).append(HtmlPage.svgText(4, 12, axes.y()));
        for (int i = 0; i < lines.size(); i++) draw(svg, lines.get(i), i, right, high);
        return svg.append("</svg>\n").toString();
    }

    /// Returns the distance between ticks: 1, 2 or 5 times a power of ten, such that `max` spans at most `TICKS`
    /// steps.
    static double step(double max) {
        double power = Math.pow(10, Math.floor(Math.log10(max / TICKS)));
        for (int factor : List.of(1, 2, 5)) if (factor * power * TICKS >= max) return factor * power;
        return 10 * power;
    }

    private static void draw(StringBuilder svg, Line line, int number, double right, double high) {
        var stroke = "stroke=\"" + COLOURS.get(number % COLOURS.size()) + "\" stroke-dasharray=\""
                + DASHES.get(number % DASHES.size()) + "\"";
        var points = new StringJoiner(" ");
        for (var dot : line.dots())
            points.add(HtmlPage.svgNumber(place(dot.x(), right, true)) + ","
                    + HtmlPage.svgNumber(place(dot.y(), high, false)));
        svg.append("<polyline fill=\"none\" stroke-width=\"2\" " + stroke + " points=\"" + points + "\"/>\n");
        double legend = LEFT + 60 + 200.0 * (number % LEGENDS_IN_A_ROW);
        int row = number / LEGENDS_IN_A_ROW;
        double above = 10 + 16 * row;
        svg.append("<path stroke-width=\"3\" " + stroke + " d=\"M" + HtmlPage.svgNumber(legend) + " "
                + HtmlPage.svgNumber(above) + "h40\"/>\n");
        svg.append(HtmlPage.svgText(legend + 46, above + 4, line.name()));
        line.mark().ifPresent(at -> {
            var x = HtmlPage.svgNumber(place(at, right, true));
            svg.append("<path stroke-width=\"1\" " + stroke + " d=\"M" + x + " " + TOP + "V" + (HEIGHT - BOTTOM)
                    + "\"><title>" + HtmlPage.escaped(line.name()) + ": killed</title></path>\n");
        });
    }

    private static double largest(List<Line> lines, boolean isX) {
        double max = lines.stream()
                .flatMap(line -> line.dots().stream())
                .mapToDouble(dot -> isX ? dot.x() : dot.y())
                .max()
                .orElse(1);
        return Math.max(max, Double.MIN_NORMAL);
    }

    private static double place(double value, double max, boolean isX) {
        double share = Math.min(1, value / max);
        return isX ? LEFT + share * (WIDTH - LEFT - 10) : HEIGHT - BOTTOM - share * (HEIGHT - BOTTOM - TOP);
    }

    private static String rule(double x1, double y1, double x2, double y2) {
        return "<path class=\"axis\" d=\"M" + HtmlPage.svgNumber(x1) + " " + HtmlPage.svgNumber(y1) + "L"
                + HtmlPage.svgNumber(x2) + " " + HtmlPage.svgNumber(y2) + "\"/>\n";
    }
}
