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

    /// Settings with this name and RocketMQ's defaults.
    C defaults();

    @Override
    JsonObject toJson();

    /// A copy in which these JSON members replace the existing ones.
    C with(JsonObject changes);

    /// The members of both objects; the second's win.
    static JsonObject join(JsonObject first, JsonObject second) {
        var members = new ArrayList<>(first.members());
        members.addAll(second.members());
        return new JsonObject(members);
    }
}
