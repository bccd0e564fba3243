// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lag of a consumer group in time, by queue (RocketMQ: `QueryConsumeTimeSpanBody`).
public record ConsumeTimes(SortedMap<MessageQueue, Span> queues) implements JsonBody {
    /// The store times of a queue's oldest, newest and last consumed messages. `delay` is how long the next
    /// unconsumed message has been waiting. All values are in milliseconds.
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
