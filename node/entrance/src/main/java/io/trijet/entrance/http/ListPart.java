// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Requested part of a long list: a part of the names, the order, and a page. Pure.
///
/// `sort` is one of the list's fields, with `-` before it for the greatest first; empty for the list's own order.
record ListPart(String search, String sort, int from, int limit) {
    private static final String DOWN = "-";

    /// `orders` are the orders that the list has, the smallest first.
    <T> List<T> sorted(List<T> rows, Map<String, Comparator<T>> orders) {
        if (sort.isEmpty()) return rows;
        boolean isDown = sort.startsWith(DOWN);
        var order = orders.get(isDown ? sort.substring(DOWN.length()) : sort);
        if (order == null)
            throw Problem.wrongParameter(
                    "there is no order '" + sort + "'",
                    "sort by " + String.join(", ", orders.keySet()) + ", or with - before it for the greatest first");
        return rows.stream()
                .sorted(isDown ? Collections.reverseOrder(order) : order)
                .toList();
    }

    <T> List<T> page(List<T> rows) {
        return rows.stream().skip(from).limit(limit).toList();
    }
}
