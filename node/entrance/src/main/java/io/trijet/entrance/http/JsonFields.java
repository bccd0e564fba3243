// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Reads optional fields of a request's body. A value of the wrong type is rejected, because treating it as omitted
/// would make a change that the caller did not request. Numbers and Booleans may be quoted; `null` means omitted.
final class JsonFields {
    private JsonFields() {}

    static String text(JsonNode body, String field, String ifOmitted) {
        return body.hasNonNull(field) ? scalar(field, body.path(field)) : ifOmitted;
    }

    static boolean flag(JsonNode body, String field) {
        return body.hasNonNull(field)
                && body.path(field).asBooleanOpt().orElseThrow(() -> invalid(field, "true or false"));
    }

    static int count(JsonNode body, String field, int ifOmitted) {
        int count = body.hasNonNull(field) ? body.path(field).asInt(-1) : ifOmitted;
        if (count < 0) throw invalid(field, "a non-negative integer");
        return count;
    }

    /// Returns the elements of an array as text.
    static List<String> list(JsonNode body, String field) {
        if (body.hasNonNull(field) && !body.path(field).isArray()) throw invalid(field, "an array");
        return body.path(field)
                .valueStream()
                .map(each -> scalar(field + "[]", each))
                .toList();
    }

    /// Returns the members of an object as text.
    static SortedMap<String, String> table(JsonNode body, String field) {
        if (body.hasNonNull(field) && !body.path(field).isObject()) throw invalid(field, "an object");
        var table = new TreeMap<String, String>();
        for (var each : body.path(field).properties()) table.put(each.getKey(), scalar(each.getKey(), each.getValue()));
        return table;
    }

    private static String scalar(String field, JsonNode value) {
        if (!value.isValueNode()) throw invalid(field, "a string");
        return value.asString("");
    }

    private static Problem invalid(String field, String expected) {
        return Problem.wrongParameter("field '" + field + "' is invalid", "send " + expected);
    }
}
