// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.name.Language;

/// A client's connection, for tools (RocketMQ: `Connection`).
public record ClientConnection(String clientId, String address, Language language, int version) implements JsonBody {
    public static ClientConnection fromJson(JsonValue value) {
        var object = JsonObject.asObject("a connection", value);
        return new ClientConnection(
                object.text("clientId", ""),
                object.text("clientAddr", ""),
                object.constant("language", Language.OTHER),
                object.integer("version", 0));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("clientAddr", address)
                .put("clientId", clientId)
                .put("language", language.name())
                .put("version", version)
                .build();
    }
}
