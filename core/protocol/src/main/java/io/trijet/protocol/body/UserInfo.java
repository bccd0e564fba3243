// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.Optional;

/// A user as tools write and read it (RocketMQ: `UserInfo`). In an update, empty fields are left unchanged.
public record UserInfo(String name, Optional<String> password, Optional<Boolean> isSuper, Optional<Boolean> isEnabled)
        implements JsonBody {
    /// Decodes a user. `name` comes from the request's header and overrides any name in the body.
    public static UserInfo fromJson(String name, JsonValue value) {
        var object = JsonObject.asObject("a user", value);
        return new UserInfo(
                name,
                object.text("password").filter(text -> !text.isBlank()),
                choice(object, "userType", "Super", "Normal"),
                choice(object, "userStatus", "enable", "disable"));
    }

    private static Optional<Boolean> choice(JsonObject object, String member, String yes, String no) {
        var text = object.text(member).filter(given -> !given.isBlank());
        if (text.isEmpty()) return Optional.empty();
        if (text.get().equalsIgnoreCase(yes)) return Optional.of(true);
        if (text.get().equalsIgnoreCase(no)) return Optional.of(false);
        throw new MalformedJsonException(member + " must be " + yes + " or " + no + ", was " + text.get());
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("username", name)
                .putIfPresent("password", password)
                .putIfPresent("userType", isSuper.map(yes -> yes ? "Super" : "Normal"))
                .putIfPresent("userStatus", isEnabled.map(yes -> yes ? "enable" : "disable"))
                .build();
    }

    /// Returns a description that omits the password.
    @Override
    public String toString() {
        return "User " + name + (isSuper.orElse(false) ? ", super" : "") + (isEnabled.orElse(true) ? "" : ", disabled");
    }
}
