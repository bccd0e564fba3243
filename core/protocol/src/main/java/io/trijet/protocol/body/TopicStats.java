// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Offset ranges of a topic's queues, and its messages per second (RocketMQ: `TopicStatsTable`).
public record TopicStats(SortedMap<MessageQueue, QueueRange> queues, double putTps) implements JsonBody {
    /// A Trijet-specific header field. If a request includes this field, the response sets it to the estimated size
    /// of the topic's messages.
    public static final String ESTIMATED_BYTES_FIELD = "trijetEstimatedBytes";

    /// Offsets of one queue, `[minOffset, maxOffset)`, and the store time of the last message.
    public record QueueRange(long minOffset, long maxOffset, long lastUpdateTimestamp) {}

    public TopicStats {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    public static TopicStats fromJson(JsonValue value) {
        var stats = JsonObject.asObject("topic stats", value);
        var queues = QueueTables.read(stats, "offsetTable", entry -> {
            var object = JsonObject.asObject("offsetTable", entry);
            return new QueueRange(
                    object.number("minOffset", 0),
                    object.number("maxOffset", 0),
                    object.number("lastUpdateTimestamp", 0));
        });
        return new TopicStats(queues, stats.decimal("topicPutTps", 0));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put(
                        "offsetTable",
                        QueueTables.write(
                                queues,
                                range -> JsonObject.builder()
                                        .put("lastUpdateTimestamp", range.lastUpdateTimestamp())
                                        .put("maxOffset", range.maxOffset())
                                        .put("minOffset", range.minOffset())
                                        .build()))
                .put("topicPutTps", putTps)
                .build();
    }
}
