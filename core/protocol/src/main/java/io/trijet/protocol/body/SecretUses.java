// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// A member's report to the leader on the use of secrets that are being rotated.
public record SecretUses(List<SecretUse> uses) implements JsonBody {
    public SecretUses {
        uses = List.copyOf(uses);
    }

    public static SecretUses fromJson(JsonValue value) {
        return new SecretUses(JsonObject.asObject("uses of secrets", value).objects("uses").stream()
                .map(use -> new SecretUse(use.requiredText("username"), use.number("new", 0), use.number("former", 0)))
                .toList());
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put(
                        "uses",
                        uses,
                        use -> JsonObject.builder()
                                .put("username", use.user())
                                .put("new", use.newMillis())
                                .put("former", use.formerMillis())
                                .build())
                .build();
    }
}
