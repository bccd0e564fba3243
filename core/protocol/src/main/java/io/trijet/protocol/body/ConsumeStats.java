// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Progress of a consumer group by queue (RocketMQ: `ConsumeStats`).
public record ConsumeStats(SortedMap<MessageQueue, Progress> queues, double consumeTps) implements JsonBody {
    /// A group's progress in one queue. `lastTimestamp` is the store time of the message before `consumerOffset`.
    ///
    /// The last three components are Trijet extensions for POP groups, which acknowledge in any order.
    /// `oldestOffset` is the offset of the oldest unconsumed message. `retried` counts the in-flight messages that
    /// were popped more than once. `shown` holds the offset adjustments that make those retries visible to
    /// RocketMQ's tools.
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

        /// Returns the number of messages that consumers have received but not finished.
        public long inFlight() {
            return Math.max(0, pullOffset - consumerOffset);
        }

        /// Returns the number of messages from the given offset to the end of the queue. An offset beyond the
        /// end means that the queue was truncated, in which case all messages are counted as unread.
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

    /// Offset adjustments that present POP retries as RocketMQ's tools expect them.
    ///
    /// RocketMQ moves a failed message to a retry topic, whereas Trijet retries it in place. The JSON form imitates
    /// the move: `inRetryTopic` is added to the consumer offset of the original queue, and `fromTopics` is added to
    /// the end offset of the retry queue.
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
