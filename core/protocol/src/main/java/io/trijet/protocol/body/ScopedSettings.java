// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The replicated settings by scope, in the text form of `SettingScope`, and by key. The version increases with each
/// change.
public record ScopedSettings(long version, SortedMap<String, SortedMap<String, String>> scopes) implements JsonBody {
    public ScopedSettings {
        scopes = Collections.unmodifiableSortedMap(new TreeMap<>(scopes));
    }

    public static ScopedSettings fromJson(JsonValue value) {
        var object = JsonObject.asObject("a table of settings", value);
        var scopes = new TreeMap<String, SortedMap<String, String>>();
        object.object("scopes").ifPresent(all -> {
            for (var member : all.members()) {
                var scope = JsonObject.asText("a scope", member.key());
                // A lookup in `all` would scan every member again.
                scopes.put(scope, new JsonObject(List.of(member)).table(scope));
            }
        });
        return new ScopedSettings(object.number("version", 0), scopes);
    }

    @Override
    public JsonObject toJson() {
        var all = JsonObject.builder();
        scopes.forEach(all::put);
        return JsonObject.builder()
                .put("version", version)
                .put("scopes", all.build())
                .build();
    }
}
