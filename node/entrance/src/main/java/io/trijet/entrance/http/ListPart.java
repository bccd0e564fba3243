// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// The requested part of a long list: a name filter, a sort order and a page. Pure.
///
/// `sort` is one of the list's fields, prefixed with `-` for descending order; empty for the list's default order.
record ListPart(String search, String sort, int from, int limit) {
    private static final String DOWN = "-";

    /// Sorts the rows as requested. `orders` maps each sortable field to its ascending comparator.
    <T> List<T> sorted(List<T> rows, Map<String, Comparator<T>> orders) {
        if (sort.isEmpty()) return rows;
        boolean isDown = sort.startsWith(DOWN);
        var order = orders.get(isDown ? sort.substring(DOWN.length()) : sort);
        if (order == null)
            throw Problem.wrongParameter(
                    "unknown sort field '" + sort + "'",
                    "sort by " + String.join(", ", orders.keySet()) + "; prefix the field with - for descending order");
        return rows.stream()
                .sorted(isDown ? Collections.reverseOrder(order) : order)
                .toList();
    }

    <T> List<T> page(List<T> rows) {
        return rows.stream().skip(from).limit(limit).toList();
    }
}
