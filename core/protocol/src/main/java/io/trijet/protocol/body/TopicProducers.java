// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// The producers that have sent to a topic on one replica of a broker name within the last day.
public record TopicProducers(List<Producer> producers) implements JsonBody {
    /// One producer. `sender` is its user or, without authentication, its producer group. `perSecond` is its
    /// message rate over the last minute, and `messages` its count for the last day.
    public record Producer(String sender, String host, double perSecond, long messages) {
        private static Producer fromJson(JsonValue value) {
            var one = JsonObject.asObject("a producer", value);
            return new Producer(
                    one.text("sender", ""),
                    one.text("host", ""),
                    one.decimal("perSecond", 0),
                    one.number("messages", 0));
        }

        private JsonObject toJson() {
            return JsonObject.builder()
                    .put("sender", sender)
                    .put("host", host)
                    .put("perSecond", perSecond)
                    .put("messages", messages)
                    .build();
        }
    }

    public TopicProducers {
        producers = List.copyOf(producers);
    }

    public static TopicProducers fromJson(JsonValue value) {
        return new TopicProducers(JsonObject.asObject("producers", value).list("producers", Producer::fromJson));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("producers", producers, Producer::toJson)
                .build();
    }
}
