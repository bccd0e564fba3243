// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lag of a consumer group in time, by queue (RocketMQ: `QueryConsumeTimeSpanBody`).
public record ConsumeTimes(SortedMap<MessageQueue, Span> queues) implements JsonBody {
    /// Store times of the queue's first, last and last consumed message, and how long the next one has been
    /// waiting; in milliseconds.
    public record Span(long first, long last, long consumed, long delay) {
        private JsonObject toJson(MessageQueue queue) {
            return JsonObject.builder()
                    .put("consumeTimeStamp", consumed)
                    .put("delayTime", delay)
                    .put("maxTimeStamp", last)
                    .put("messageQueue", queue.toJson())
                    .put("minTimeStamp", first)
                    .build();
        }
    }

    public ConsumeTimes {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put(
                        "consumeTimeSpanSet",
                        queues.entrySet(),
                        queue -> queue.getValue().toJson(queue.getKey()))
                .build();
    }
}
