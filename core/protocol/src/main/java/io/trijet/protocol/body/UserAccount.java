// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;
import java.util.Optional;

/// A user with Trijet's additional attributes, which RocketMQ's tools ignore.
public record UserAccount(UserInfo info, List<String> roles, Optional<Rotation> rotation) implements JsonBody {
    private static final String ROLES = "roles";
    private static final String ROTATION = "secretRotation";

    public UserAccount {
        roles = List.copyOf(roles);
    }

    /// A secret rotation in progress: when the previous secret expires, and when each secret was last used.
    public record Rotation(long untilMillis, SecretUse use) {}

    public static UserAccount fromJson(JsonValue value) {
        var object = JsonObject.asObject("a user", value);
        var name = object.requiredText("username");
        return new UserAccount(
                UserInfo.fromJson(name, value),
                object.texts(ROLES),
                object.object(ROTATION)
                        .map(found -> new Rotation(
                                found.number("formerValidUntil", 0),
                                new SecretUse(
                                        name, found.number("newLastUsed", 0), found.number("formerLastUsed", 0)))));
    }

    @Override
    public JsonObject toJson() {
        var object = JsonObject.builder();
        info.toJson().members().forEach(member -> object.put(member.key(), member.value()));
        if (!roles.isEmpty()) object.put(ROLES, roles, JsonValue.Text::new);
        rotation.ifPresent(found -> object.put(
                ROTATION,
                JsonObject.builder()
                        .put("formerValidUntil", found.untilMillis())
                        .put("newLastUsed", found.use().newMillis())
                        .put("formerLastUsed", found.use().formerMillis())
                        .build()));
        return object.build();
    }
}
