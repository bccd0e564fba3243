// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;

/// The number of messages of a topic that were dropped for a consumer group for one reason, most recently at
/// `lastMillis`. If `isExact` is false, `count` is a lower bound.
public record Drop(String group, String topic, DropReason reason, long count, boolean isExact, long lastMillis) {
    /// The wildcard group or topic name, used when dropped messages cannot be attributed to a specific one.
    public static final String ANY = "";

    /// Creates an entry for exactly `count` dropped messages. Its timestamp is set when it is recorded.
    public static Drop of(String group, String topic, DropReason reason, long count) {
        return new Drop(group, topic, reason, count, true, 0);
    }

    /// Creates an entry for an unknown number of dropped messages. Its timestamp is set when it is recorded.
    public static Drop unknown(String group, String topic, DropReason reason) {
        return new Drop(group, topic, reason, 0, false, 0);
    }

    /// Returns an entry with the sum of both dropped-message counts, and this entry's group, topic and reason.
    public Drop plus(Drop other) {
        return new Drop(
                group,
                topic,
                reason,
                count + other.count,
                isExact && other.isExact,
                Math.max(lastMillis, other.lastMillis));
    }

    public Drop at(long millis) {
        return new Drop(group, topic, reason, count, isExact, millis);
    }

    static Drop fromJson(JsonValue value) {
        var object = JsonObject.asObject("a drop", value);
        return new Drop(
                object.text("group", ANY),
                object.text("topic", ANY),
                reason(object.requiredText("reason")),
                object.number("count", 0),
                object.bool("exact", false),
                object.number("lastMillis", 0));
    }

    private static DropReason reason(String label) {
        for (var reason : DropReason.values()) if (reason.label().equals(label)) return reason;
        throw new MalformedJsonException("unknown reason of a drop: " + label);
    }

    JsonObject toJson() {
        return JsonObject.builder()
                .put("group", group)
                .put("topic", topic)
                .put("reason", reason.label())
                .put("count", count)
                .put("exact", isExact)
                .put("lastMillis", lastMillis)
                .build();
    }
}
