// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Progress of a consumer group by queue (RocketMQ: `ConsumeStats`).
public record ConsumeStats(SortedMap<MessageQueue, Progress> queues, double consumeTps) implements JsonBody {
    /// Progress in one queue. `lastTimestamp` is the store time of the message before `consumerOffset`.
    ///
    /// The last three are Trijet's, for groups that pop, which acknowledge in any order: the offset of the oldest
    /// message that is not consumed, how many of those in flight were popped more than once, and where RocketMQ's
    /// tools see those.
    public record Progress(
            long brokerOffset,
            long consumerOffset,
            long pullOffset,
            long lastTimestamp,
            long oldestOffset,
            long retried,
            ShownRetries shown) {
        public Progress(long brokerOffset, long consumerOffset, long pullOffset, long lastTimestamp) {
            this(brokerOffset, consumerOffset, pullOffset, lastTimestamp, consumerOffset, 0, ShownRetries.NONE);
        }

        /// Messages that consumers have got and not finished.
        public long inFlight() {
            return Math.max(0, pullOffset - consumerOffset);
        }

        /// The messages from one of the group's offsets on. An offset beyond the end is from before a loss, so any
        /// message may be unread: the result is then an upper bound.
        public long countFrom(long offset) {
            return offset > brokerOffset ? brokerOffset : brokerOffset - offset;
        }

        private JsonObject toJson() {
            var object = JsonObject.builder()
                    .put("brokerOffset", brokerOffset + shown.fromTopics)
                    .put("consumerOffset", consumerOffset + shown.inRetryTopic)
                    .put("lastTimestamp", lastTimestamp)
                    .put("pullOffset", pullOffset);
            if (oldestOffset != consumerOffset + shown.inRetryTopic) object.put("oldestOffset", oldestOffset);
            if (retried > 0) object.put("retried", retried);
            if (shown.inRetryTopic > 0) object.put("inRetryTopic", shown.inRetryTopic);
            if (shown.fromTopics > 0) object.put("fromTopics", shown.fromTopics);
            return object.build();
        }
    }

    /// RocketMQ moves a failed message to a retry topic, and its tools take every message below `consumerOffset` for
    /// consumed. Trijet retries a popped message in its own queue, and shows it to them as if it had been moved:
    /// `inRetryTopic` raises the offset of a topic's queue, and `fromTopics` the end of the retry topic's queue.
    /// Only the JSON has the raised values.
    public record ShownRetries(long inRetryTopic, long fromTopics) {
        public static final ShownRetries NONE = new ShownRetries(0, 0);
    }

    public ConsumeStats {
        queues = Collections.unmodifiableSortedMap(new TreeMap<>(queues));
    }

    public static ConsumeStats fromJson(JsonValue value) {
        var object = JsonObject.asObject("consume stats", value);
        var queues = QueueTables.read(object, "offsetTable", ConsumeStats::readProgress);
        return new ConsumeStats(queues, object.decimal("consumeTps", 0));
    }

    private static Progress readProgress(JsonValue value) {
        var object = JsonObject.asObject("offsetTable", value);
        long consumed = object.number("consumerOffset", 0);
        var shown = new ShownRetries(object.number("inRetryTopic", 0), object.number("fromTopics", 0));
        return new Progress(
                object.number("brokerOffset", 0) - shown.fromTopics,
                consumed - shown.inRetryTopic,
                object.number("pullOffset", 0),
                object.number("lastTimestamp", 0),
                object.number("oldestOffset", consumed),
                object.number("retried", 0),
                shown);
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("consumeTps", consumeTps)
                .put("offsetTable", QueueTables.write(queues, Progress::toJson))
                .build();
    }
}
