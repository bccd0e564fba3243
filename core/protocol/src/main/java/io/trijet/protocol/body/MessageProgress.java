// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;

/// A consumer group's progress on one stored message, as seen by one replica.
///
/// `ahead` counts the unread messages before it in its queue, and `unacknowledgedAhead` the popped but unacknowledged
/// ones. While the message is unacknowledged, `attempt` is the number of times that it was popped.
public record MessageProgress(Stage stage, long ahead, long unacknowledgedAhead, int attempt) implements JsonBody {
    /// The delivery state of the message.
    public enum Stage {
        UNREAD,
        /// A POP consumer is processing the message.
        IN_FLIGHT,
        /// The message is waiting for its next pop, its timer, or the outcome of its transaction.
        WAITING,
        /// The group has finished the message, or the message is no longer waiting for a timer or transaction.
        PASSED,
        UNKNOWN
    }

    public static MessageProgress of(Stage stage) {
        return new MessageProgress(stage, 0, 0, 0);
    }

    public static MessageProgress fromJson(JsonValue value) {
        var object = JsonObject.asObject("a message's progress", value);
        return new MessageProgress(
                object.constant("stage", Stage.UNKNOWN),
                object.number("ahead", 0),
                object.number("unacknowledgedAhead", 0),
                object.integer("attempt", 0));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("stage", stage.name())
                .put("ahead", ahead)
                .put("unacknowledgedAhead", unacknowledgedAhead)
                .put("attempt", attempt)
                .build();
    }
}
