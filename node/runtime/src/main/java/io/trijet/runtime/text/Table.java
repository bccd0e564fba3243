// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.text;

import io.trijet.protocol.text.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Formats rows of named values as a text table. Pure.
public final class Table {
    private Table() {}

    /// Formats the rows as a table. All rows must have the keys of the first.
    public static String of(List<? extends Map<String, Object>> rows) {
        var text = new StringBuilder();
        write(rows::stream, text::append);
        return text.toString();
    }

    /// Writes a table line by line without holding the rows in memory: one pass finds the column widths, and
    /// another writes.
    public static void write(Supplier<Stream<? extends Map<String, Object>>> rows, Consumer<String> lines) {
        var first = rows.get().findFirst();
        if (first.isEmpty()) {
            lines.accept("(none)\n");
            return;
        }
        var names = List.copyOf(first.get().keySet());
        var header = names.stream().map(name -> name.toUpperCase(Locale.ROOT)).toArray(String[]::new);
        var table = new TextTable(header);
        rows.get().forEach(row -> table.fit(names.stream().map(row::get).toArray()));
        lines.accept(table.line(List.of(header)));
        rows.get()
                .forEach(row -> lines.accept(
                        table.line(table.fit(names.stream().map(row::get).toArray()))));
    }
}
