// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// What one replica of a broker name knows about a consumer group besides its offsets. The rates are messages per
/// second over the last minute: sent to the group's topics, and delivered to the group.
public record GroupActivity(double sentPerSecond, double deliveredPerSecond, List<Queue> queues) implements JsonBody {
    /// The group's activity in one queue. `reader` and `readMillisAgo` give the client address and age of the last
    /// pull. `lockOwner` is the client that has locked the queue for ordered consumption. Both strings may be
    /// empty. `lockExpiresMillis` is the time left to a lock whose owner has gone or has stopped renewing it, and
    /// otherwise 0.
    ///
    /// `standsMillis` is how long the group's offset has been stalled despite a backlog or, if `isHeld` is set, how
    /// long a POP consumer has been processing the oldest message.
    public record Queue(
            String topic,
            int queueId,
            String reader,
            long readMillisAgo,
            String lockOwner,
            long lockExpiresMillis,
            long standsMillis,
            boolean isHeld) {
        private static Queue fromJson(JsonValue value) {
            var queue = JsonObject.asObject("a queue", value);
            return new Queue(
                    queue.requiredText("topic"),
                    queue.integer("queueId", 0),
                    queue.text("reader", ""),
                    queue.number("readMillisAgo", 0),
                    queue.text("lockOwner", ""),
                    queue.number("lockExpiresMillis", 0),
                    queue.number("standsMillis", 0),
                    queue.bool("held", false));
        }

        private JsonObject toJson() {
            var json = JsonObject.builder()
                    .put("topic", topic)
                    .put("queueId", queueId)
                    .put("reader", reader)
                    .put("readMillisAgo", readMillisAgo)
                    .put("lockOwner", lockOwner)
                    .put("standsMillis", standsMillis);
            // Either field is enough to explain the queue, and a reader accepts only so many values.
            return (lockExpiresMillis > 0 ? json.put("lockExpiresMillis", lockExpiresMillis) : json.put("held", isHeld))
                    .build();
        }
    }

    public GroupActivity {
        queues = List.copyOf(queues);
    }

    public static GroupActivity fromJson(JsonValue value) {
        var object = JsonObject.asObject("a group's activity", value);
        return new GroupActivity(
                object.decimal("sentPerSecond", 0),
                object.decimal("deliveredPerSecond", 0),
                object.list("queues", Queue::fromJson));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("sentPerSecond", sentPerSecond)
                .put("deliveredPerSecond", deliveredPerSecond)
                .put("queues", queues, Queue::toJson)
                .build();
    }
}
