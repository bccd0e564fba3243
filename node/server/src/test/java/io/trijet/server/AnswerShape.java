// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Fields of a JSON answer in their order, each with the types of its values: what programs that read it rely on.
/// Elements of a list are taken together.
final class AnswerShape {
    private final Map<String, SortedSet<String>> types = new LinkedHashMap<>();

    private AnswerShape() {}

    /// A line for each field.
    static String of(JsonNode answer) {
        var shape = new AnswerShape();
        shape.add("", answer);
        return shape.types.entrySet().stream()
                .map(field -> "  " + field.getKey() + " " + String.join(" ", field.getValue()) + "\n")
                .collect(Collectors.joining());
    }

    private void add(String name, JsonNode value) {
        for (var field : value.properties())
            add(name.isEmpty() ? field.getKey() : name + "." + field.getKey(), field.getValue());
        for (var element : value.values()) if (value.isArray()) add(name + "[]", element);
        boolean isLeaf = value.isValueNode() || value.isEmpty();
        if (isLeaf) types.computeIfAbsent(name, _ -> new TreeSet<>()).add(type(value));
    }

    private static String type(JsonNode value) {
        return value.isNumber()
                ? value.isIntegralNumber() ? "integer" : "decimal"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }
}
