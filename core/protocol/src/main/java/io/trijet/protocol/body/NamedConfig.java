// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import java.util.ArrayList;
import java.util.SortedMap;

/// Settings of a named object in a broker: a topic or a subscription group.
public sealed interface NamedConfig<C extends NamedConfig<C>> extends JsonBody permits TopicConfig, GroupConfig {
    String name();

    SortedMap<String, String> attributes();

    C withAttributes(SortedMap<String, String> others);

    /// Returns a config with the same name and RocketMQ's defaults.
    C defaults();

    @Override
    JsonObject toJson();

    /// Returns a copy in which the given JSON members replace the existing ones.
    C with(JsonObject changes);

    /// Merges two objects. Members of `second` take precedence.
    static JsonObject join(JsonObject first, JsonObject second) {
        var members = new ArrayList<>(first.members());
        members.addAll(second.members());
        return new JsonObject(members);
    }
}
