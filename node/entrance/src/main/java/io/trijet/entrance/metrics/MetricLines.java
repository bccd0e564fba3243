// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;

/// Writes samples as Prometheus text, one line at a time. Those of one metric must be adjacent. Not shared between
/// scrapes.
final class MetricLines {
    private final OutputStream out;
    private String begun = "";

    MetricLines(OutputStream out) {
        this.out = out;
    }

    /// Writes one sample. A metric whose name ends with `_total` is declared a counter, and any other a gauge.
    void write(String name, String help, Labels labels, double value) {
        var type = name.endsWith("_total") ? "counter" : "gauge";
        if (!name.equals(begun)) print("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
        begun = name;
        var line = new StringJoiner(",", name + "{", "} " + value + "\n");
        for (var label : labels) line.add(label.getName() + "=\"" + escaped(label.getValue()) + "\"");
        print(line.toString());
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    private void print(String text) {
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
