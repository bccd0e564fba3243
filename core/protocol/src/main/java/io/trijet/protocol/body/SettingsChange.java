// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Sets and removes several settings of one scope atomically.
public record SettingsChange(SortedMap<String, String> set, List<String> removed) implements JsonBody {
    public SettingsChange {
        set = Collections.unmodifiableSortedMap(new TreeMap<>(set));
        removed = List.copyOf(removed);
    }

    public static SettingsChange fromJson(JsonValue value) {
        var object = JsonObject.asObject("a change of settings", value);
        return new SettingsChange(object.table("set"), object.texts("remove"));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("set", set)
                .put("remove", JsonValue.Array.ofTexts(removed))
                .build();
    }
}
