// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.compare;

import java.util.Locale;

/// A self-contained HTML file: no external scripts, fonts or images. Pure.
public final class HtmlPage {
    private static final String STYLE = """
            :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
            body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
            table { border-collapse: collapse; width: 100%; }
            th, td { border-bottom: 1px solid #8884; padding: .3rem .6rem; text-align: left; vertical-align: top; }
            svg { width: 100%; height: auto; }
            svg text { fill: currentColor; font-size: 12px; }
            svg .axis { stroke: currentColor; opacity: .4; }
            svg .fault { fill: #d55e00; } svg .missed { fill: #999; } svg .rate { stroke: #0072b2; fill: none; stroke-width: 2; }
            code { background: #8882; padding: .1rem .3rem; }
            pre { overflow-x: auto; background: #8882; padding: .5rem; }
            """;

    private HtmlPage() {}

    public static String of(String title, CharSequence body) {
        return "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n"
                + "<meta name=\"viewport\" content=\"width=device-width\"/>\n<title>" + title + "</title>\n<style>\n"
                + STYLE + "</style>\n</head>\n<body>\n" + body + "</body>\n</html>\n";
    }

    public static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }

    /// Returns an SVG text element at the given coordinates.
    public static String svgText(double x, double y, String words) {
        return "<text x=\"" + svgNumber(x) + "\" y=\"" + svgNumber(y) + "\">" + escaped(words) + "</text>\n";
    }

    public static String svgNumber(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }
}
