// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// The settings of all groups (RocketMQ: `SubscriptionGroupWrapper`).
public record GroupConfigs(List<GroupConfig> groups, DataVersion version) implements JsonBody {
    public GroupConfigs {
        groups = List.copyOf(groups);
    }

    public static GroupConfigs fromJson(JsonValue value) {
        var object = JsonObject.asObject("groups", value);
        return new GroupConfigs(
                object.values("subscriptionGroupTable", GroupConfig::fromJson),
                object.get("dataVersion").map(DataVersion::fromJson).orElse(new DataVersion(0, 0, 0)));
    }

    @Override
    public JsonObject toJson() {
        var table = JsonObject.of(groups, group -> new JsonValue.Text(group.name()), GroupConfig::toJson);
        return JsonObject.builder()
                .put("dataVersion", version.toJson())
                .put("forbiddenTable", JsonObject.builder().build())
                .put("subscriptionGroupTable", table)
                .build();
    }
}
