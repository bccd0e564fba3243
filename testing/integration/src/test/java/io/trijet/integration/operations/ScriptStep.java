// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// What a script can rely on after one command or HTTP request: the exit code or status, and the fields of the JSON
/// output. A field is written as its parent's path, its name and its type: `$.groups[] term:integer`.
record ScriptStep(String line, int code, SortedSet<String> fields) {
    /// Describes `output`, which holds any number of JSON values.
    static ScriptStep of(String line, int code, String output) {
        var fields = new TreeSet<String>();
        var mapper = JsonMapper.shared();
        try (var parser = mapper.createParser(output);
                var values = mapper.readValues(parser, JsonNode.class)) {
            values.forEachRemaining(value -> collect("-", "$", value, fields));
        }
        return new ScriptStep(line, code, fields);
    }

    private static void collect(String parent, String name, JsonNode value, SortedSet<String> fields) {
        fields.add(parent + " " + name + ":" + type(value));
        if (value.isArray()) for (var element : value) collect(parent, name + "[]", element, fields);
        var path = parent.equals("-") ? name : parent + "." + name;
        for (var field : value.properties()) collect(path, field.getKey().replace(' ', '_'), field.getValue(), fields);
    }

    private static String type(JsonNode value) {
        return value.isIntegralNumber() ? "integer" : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }

    /// Returns the fields that `later` lacks, or has with another type. A null matches every type.
    List<String> fieldsMissingIn(ScriptStep later) {
        return fields.stream().filter(field -> !later.has(field)).toList();
    }

    private boolean has(String field) {
        var prefix = field.replaceFirst(":null$", ":");
        return fields.stream().anyMatch(own -> own.startsWith(prefix));
    }

    /// Formats the step as a paragraph, with one line for the fields of each object.
    String text() {
        var byParent = new TreeMap<String, String>();
        for (var field : fields) {
            int space = field.indexOf(' ');
            byParent.merge(field.substring(0, space), field.substring(space), String::concat);
        }
        var text = new StringBuilder(code + " " + line + "\n");
        byParent.forEach((parent, names) ->
                text.append("  ").append(parent).append(names).append('\n'));
        return text.toString();
    }

    /// Parses the concatenated results of `text`.
    static List<ScriptStep> parseAll(String text) {
        return Stream.of(text.split("\n(?=\\d)", -1))
                .map(paragraph -> parse(paragraph.lines().toList()))
                .toList();
    }

    private static ScriptStep parse(List<String> lines) {
        var fields = new TreeSet<String>();
        for (var line : lines.subList(1, lines.size())) {
            var words = line.strip().split(" ", -1);
            Stream.of(words).skip(1).forEach(name -> fields.add(words[0] + " " + name));
        }
        var head = lines.getFirst().split(" ", 2);
        return new ScriptStep(head[1], Integer.parseInt(head[0]), fields);
    }
}
