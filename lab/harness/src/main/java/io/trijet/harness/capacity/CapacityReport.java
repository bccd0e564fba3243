// SPDX-License-Identifier: Apache-2.0
package io.trijet.harness.capacity;

import io.trijet.protocol.text.TextTable;
import java.util.List;
import java.util.Locale;

/// The measurements of a filled cluster, row by row. Immutable.
///
/// `changes` counts the leader changes before the first planned one.
record CapacityReport(String command, String contents, String machine, List<Row> rows, long changes) {
    /// One row of the report: what was measured, its cost in time or CPU (`value`), and details such as a size or
    /// count (`found`).
    record Row(String what, String value, String found) {}

    static String time(long nanos) {
        double millis = nanos / 1e6;
        if (millis < 10) return String.format(Locale.ROOT, "%.1f ms", millis);
        if (millis < 10_000) return String.format(Locale.ROOT, "%.0f ms", millis);
        return String.format(Locale.ROOT, "%.0f s", millis / 1_000);
    }

    static String size(long bytes) {
        return bytes < 1 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }

    /// Returns the report as human-readable text.
    String toText() {
        var table = new TextTable("WHAT", "COST", "FOUND");
        for (var row : rows) table.row(row.what, row.value, row.found);
        return command + "\n" + contents + "\n" + machine + "\n\n" + table + "\nunplanned leader changes: " + changes
                + "\n";
    }
}
