// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.text;

import io.trijet.protocol.text.TextTable;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Formats rows of named values as a text table. Pure.
public final class Table {
    private Table() {}

    /// All rows must have the keys of the first.
    public static String of(List<? extends Map<String, Object>> rows) {
        if (rows.isEmpty()) return "(none)\n";
        var names = List.copyOf(rows.getFirst().keySet());
        var table = new TextTable(
                names.stream().map(name -> name.toUpperCase(Locale.ROOT)).toArray(String[]::new));
        for (var row : rows) table.row(names.stream().map(row::get).toArray());
        return table.toString();
    }
}
