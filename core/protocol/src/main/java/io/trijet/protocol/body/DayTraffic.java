// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// The top sources of traffic on a broker name over the last day, as counted by one member: topics by volume sent to
/// them, senders, and consumer groups by volume received.
public record DayTraffic(List<Row> topics, List<Row> senders, List<Row> consumers) implements JsonBody {
    private static final String TOPICS = "topics";
    private static final String SENDERS = "senders";
    private static final String CONSUMERS = "consumers";

    /// The message and byte counts of one topic, sender or consumer group.
    public record Row(String name, long messages, long bytes) {
        /// Returns the sum of both rows, under this row's name.
        public Row plus(Row other) {
            return new Row(name, messages + other.messages, bytes + other.bytes);
        }

        private static Row fromJson(JsonValue value) {
            var row = JsonObject.asObject("a row", value);
            return new Row(row.requiredText("name"), row.number("messages", 0), row.number("bytes", 0));
        }

        private JsonObject toJson() {
            return JsonObject.builder()
                    .put("name", name)
                    .put("messages", messages)
                    .put("bytes", bytes)
                    .build();
        }
    }

    public DayTraffic {
        topics = List.copyOf(topics);
        senders = List.copyOf(senders);
        consumers = List.copyOf(consumers);
    }

    public static DayTraffic fromJson(JsonValue value) {
        var object = JsonObject.asObject("traffic", value);
        return new DayTraffic(
                object.list(TOPICS, Row::fromJson),
                object.list(SENDERS, Row::fromJson),
                object.list(CONSUMERS, Row::fromJson));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put(TOPICS, topics, Row::toJson)
                .put(SENDERS, senders, Row::toJson)
                .put(CONSUMERS, consumers, Row::toJson)
                .build();
    }
}
