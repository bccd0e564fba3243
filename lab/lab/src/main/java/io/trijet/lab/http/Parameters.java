// SPDX-License-Identifier: Apache-2.0
package io.trijet.lab.http;

import io.helidon.webserver.http.ServerRequest;
import io.trijet.api.answer.AnswerJson;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.IntNode;

/// The parameters of one request: its query parameters, or the fields of its JSON body. An invalid parameter is
/// rejected with a description of the valid values.
public record Parameters(JsonNode given, boolean areQuery) {
    /// Parses the query string. Rejects names that are not in `known`, so that a misspelt parameter is not silently
    /// ignored.
    public static Parameters ofQuery(ServerRequest request, Collection<String> known) {
        var given = AnswerJson.MAPPER.createObjectNode();
        for (var name : request.query().names()) {
            if (!known.contains(name)) throw LabProblem.unknown("parameter", name, known);
            request.query().first(name).asOptional().ifPresent(value -> given.put(name, value));
        }
        return new Parameters(given, true);
    }

    /// Parses the JSON body, and rejects fields that are not in `known`.
    public static Parameters ofBody(ServerRequest request, String... known) {
        return unchecked(request).requireOnly(List.of(known));
    }

    /// Parses the JSON body without checking its field names.
    public static Parameters unchecked(ServerRequest request) {
        return parse(request.content().hasEntity() ? request.content().as(String.class) : "");
    }

    /// Parses a JSON object. Blank text counts as an empty object.
    public static Parameters parse(String text) {
        if (text.isBlank()) return new Parameters(AnswerJson.MAPPER.createObjectNode(), false);
        try {
            return new Parameters(requireObject("the body", AnswerJson.MAPPER.readTree(text)), false);
        } catch (JacksonException e) {
            throw new LabProblem(
                    400, "the body is not valid JSON: " + e.getOriginalMessage(), "send application/json", e);
        }
    }

    private static JsonNode requireObject(String what, JsonNode json) {
        if (json.isObject()) return json;
        throw LabProblem.badParameter(
                what + " must be a JSON object, but has type "
                        + json.getNodeType().name().toLowerCase(Locale.ROOT),
                "send an object with fields, for example {\"node\":\"n1\"}");
    }

    public Parameters requireOnly(List<String> known) {
        for (var name : given.propertyNames())
            if (!known.contains(name)) throw LabProblem.unknown("field", name, known);
        return this;
    }

    /// Returns the nested object in the named field, or an empty object if the field is absent.
    public Parameters object(String name) {
        var value = given.path(name);
        return value.isMissingNode() ? parse("") : new Parameters(requireObject("field '" + name + "'", value), false);
    }

    /// Returns whether the parameter is present and not null.
    public boolean has(String name) {
        return given.hasNonNull(name);
    }

    public Optional<String> text(String name) {
        return Optional.of(given.path(name)).filter(JsonNode::isString).map(JsonNode::asString);
    }

    /// Returns a required string parameter. If it is missing, the error suggests `example`.
    public String requiredText(String name, String example) {
        return text(name)
                .orElseThrow(() -> areQuery
                        ? LabProblem.badParameter(
                                "parameter '" + name + "' is missing", "for example " + name + "=" + example)
                        : LabProblem.badParameter(
                                "field '" + name + "' is missing",
                                "send for example {\"" + name + "\":\"" + example + "\"}"));
    }

    public boolean flag(String name, boolean defaultValue) {
        var value = value(name);
        if (value.isMissingNode()) return defaultValue;
        if (value.isBoolean()) return value.booleanValue();
        throw invalid(
                name,
                " is neither true nor false",
                areQuery ? name + "=true, or omit it" : name + " must be true or false");
    }

    public int number(String name, int defaultValue, int smallest, int largest) {
        var value = value(name);
        if (value.isMissingNode()) return defaultValue;
        if (value.isInt() && value.intValue() >= smallest && value.intValue() <= largest) return value.intValue();
        throw invalid(
                name,
                value.isInt() ? " is out of range" : " is not a number",
                name + " must be a number from " + smallest + " to " + largest);
    }

    public List<String> texts(String name, List<String> defaultValue) {
        var value = given.path(name);
        if (value.isMissingNode()) return defaultValue;
        var texts = value.valueStream()
                .filter(JsonNode::isString)
                .map(JsonNode::asString)
                .toList();
        if (value.isArray() && !texts.isEmpty() && texts.size() == value.size()) return texts;
        throw invalid(name, " is not a list", name + " must be a list of words");
    }

    /// Returns the enum constant that the parameter names in lower case, or the default if the parameter is absent.
    public <E extends Enum<E>> E constant(String name, E defaultValue) {
        var constants = new LinkedHashMap<String, E>();
        for (var constant : defaultValue.getDeclaringClass().getEnumConstants())
            constants.put(constant.name().toLowerCase(Locale.ROOT), constant);
        if (!has(name)) return defaultValue;
        var chosen = constants.get(given.path(name).asString(""));
        if (chosen != null) return chosen;
        throw invalid(name, " is unknown", name + " must be one of " + String.join(", ", constants.keySet()));
    }

    /// Returns the parameter's value. Query values are text, so they are converted to a Boolean or an integer where
    /// possible.
    private JsonNode value(String name) {
        var value = given.path(name);
        if (!areQuery || value.isMissingNode()) return value;
        var text = value.asString("");
        if (text.equals("true") || text.equals("false")) return BooleanNode.valueOf(text.equals("true"));
        try {
            return IntNode.valueOf(Integer.parseInt(text));
        } catch (NumberFormatException e) {
            return value;
        }
    }

    private LabProblem invalid(String name, String why, String hint) {
        return LabProblem.badParameter(
                areQuery ? name + "=" + value(name).asString("") + why : "field '" + name + "' is " + given.path(name),
                hint);
    }
}
