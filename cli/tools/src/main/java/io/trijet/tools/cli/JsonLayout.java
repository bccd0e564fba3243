// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.cli;

import io.trijet.api.answer.AnswerJson;
import java.io.StringWriter;
import tools.jackson.core.JacksonException;

/// Pretty-prints JSON. Numbers and duplicate keys are preserved as written. Pure.
final class JsonLayout {
    private JsonLayout() {}

    /// Returns the text pretty-printed if it is a JSON object or array, and unchanged otherwise.
    static String indented(String text) {
        if (!text.stripLeading().startsWith("{") && !text.stripLeading().startsWith("[")) return text;
        var indented = new StringWriter();
        try (var in = AnswerJson.MAPPER.createParser(text);
                var out = AnswerJson.MAPPER.writerWithDefaultPrettyPrinter().createGenerator(indented)) {
            while (in.nextToken() != null) {
                if (in.currentToken().isNumeric()) out.writeNumber(in.getString());
                else out.copyCurrentEvent(in);
            }
        } catch (JacksonException _) {
            return text;
        }
        return indented.toString();
    }
}
