// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Arrays;
import java.util.Locale;

/// An operator's reset of one queue that no consumer of the group has confirmed yet.
public record PendingReset(String topic, int queueId, long queueOffset, Reason reason) implements JsonBody {
    /// The reason why the reset is still pending.
    public enum Reason {
        NO_CONSUMER("no consumer is connected; the next one starts at the new offset"),
        PAUSED("the group is paused; it continues at the new offset when it is resumed"),
        BROADCASTING("broadcasting consumers are moved if they pull within a minute of the first one"),
        NOT_FETCHED("no consumer has fetched from the new offset; if that lasts for minutes, restart the consumer"),
        NOT_COMMITTED("a consumer fetches from the new offset, and has not committed it; its old offset is ignored");

        private final String explanation;

        Reason(String explanation) {
            this.explanation = explanation;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        public String explanation() {
            return explanation;
        }
    }

    /// Decodes a pending reset. An unknown reason, sent by a later version, becomes `NOT_FETCHED`.
    public static PendingReset fromJson(JsonValue value) {
        var object = JsonObject.asObject("a pending reset", value);
        var label = object.requiredText("reason");
        var reason = Arrays.stream(Reason.values())
                .filter(each -> each.label().equals(label))
                .findFirst();
        return new PendingReset(
                object.requiredText("topic"),
                object.integer("queueId", 0),
                object.number("queueOffset", 0),
                reason.orElse(Reason.NOT_FETCHED));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("topic", topic)
                .put("queueId", queueId)
                .put("queueOffset", queueOffset)
                .put("reason", reason.label())
                .build();
    }
}
