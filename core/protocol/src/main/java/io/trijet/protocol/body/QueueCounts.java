// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;

/// Numbers of read and write queues of a topic on one broker name (RocketMQ: `QueueData`).
public record QueueCounts(String brokerName, int readQueues, int writeQueues, int permission, int topicSysFlag)
        implements JsonBody {
    public static QueueCounts of(String brokerName, TopicConfig topic) {
        return new QueueCounts(
                brokerName, topic.readQueues(), topic.writeQueues(), topic.permission(), topic.sysFlag());
    }

    /// Returns a copy with the given permission bit cleared.
    public QueueCounts without(int right) {
        return new QueueCounts(brokerName, readQueues, writeQueues, permission & ~right, topicSysFlag);
    }

    public static QueueCounts fromJson(JsonValue value) {
        var object = JsonObject.asObject("queue counts", value);
        return new QueueCounts(
                object.requiredText("brokerName"),
                object.integer("readQueueNums", 0),
                object.integer("writeQueueNums", 0),
                object.integer("perm", 0),
                object.integer("topicSysFlag", 0));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("brokerName", brokerName)
                .put("perm", permission)
                .put("readQueueNums", readQueues)
                .put("topicSysFlag", topicSysFlag)
                .put("writeQueueNums", writeQueues)
                .build();
    }
}
