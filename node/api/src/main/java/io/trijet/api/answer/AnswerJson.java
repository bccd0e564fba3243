// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/// Writes responses as JSON, with the fields in the order of the record, and reads them back. Fields that an older
/// server omits are empty, 0 or false; extra fields from a newer server are ignored.
public final class AnswerJson {
    public static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
            .changeDefaultNullHandling(_ -> JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY))
            .build();

    private AnswerJson() {}

    /// Serializes a response as one line of JSON.
    public static String text(Object answer) {
        return MAPPER.writeValueAsString(answer);
    }

    /// Converts JSON to a response record. JSON that does not match the type is read as if all fields were omitted.
    public static <T> T read(JsonNode answer, Class<T> type) {
        try {
            return MAPPER.treeToValue(answer, type);
        } catch (JacksonException _) {
            return MAPPER.treeToValue(MAPPER.createObjectNode(), type);
        }
    }
}
