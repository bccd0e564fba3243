// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// A topic's settings (RocketMQ: `TopicConfig`).
public record TopicConfig(
        String name,
        int readQueues,
        int writeQueues,
        int permission,
        int sysFlag,
        boolean ordered,
        SortedMap<String, String> attributes)
        implements NamedConfig<TopicConfig> {
    /// The attribute that says which type of message version 5 clients may send.
    public static final String MESSAGE_TYPE = "message.type";

    public TopicConfig {
        attributes = attributes.isEmpty()
                ? Collections.emptySortedMap()
                : Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /// Creates a config with equal numbers of read and write queues, and no flags or attributes.
    public static TopicConfig of(String name, int queues, int permission) {
        return new TopicConfig(name, queues, queues, permission, 0, false, Collections.emptySortedMap());
    }

    /// Returns whether message order matters: the topic has the message type FIFO, or is marked as ordered.
    public boolean isFifo() {
        return ordered || messageType().equals("FIFO");
    }

    /// Returns whether the topic's queues represent priorities. POP consumers receive the highest priority first.
    public boolean hasPriorities() {
        return messageType().equals("PRIORITY");
    }

    /// Returns the `message.type` attribute, or an empty string if it is not set.
    public String messageType() {
        return attributes.getOrDefault(MESSAGE_TYPE, "");
    }

    /// Returns whether a topic is FIFO on any of its shards, given its config on each.
    public static boolean isAnyFifo(Collection<TopicConfig> onEach) {
        return onEach.stream().anyMatch(TopicConfig::isFifo);
    }

    /// Returns the queue for a message that was accepted for `queueId` earlier. If that queue has been removed
    /// since, the id wraps around.
    public int remainingQueue(int queueId) {
        int queues = Math.max(writeQueues, readQueues);
        return queues == 0 ? queueId : queueId % queues;
    }

    /// Returns a copy with `count` write queues. The read queues are never reduced, so consumers keep reading the
    /// queues that producers no longer fill.
    public TopicConfig withWriteQueues(int count) {
        return new TopicConfig(name, Math.max(count, readQueues), count, permission, sysFlag, ordered, attributes);
    }

    @Override
    public TopicConfig defaults() {
        return fromJson(JsonObject.builder().put("topicName", name).build());
    }

    @Override
    public TopicConfig with(JsonObject changes) {
        return fromJson(NamedConfig.join(toJson(), changes));
    }

    @Override
    public TopicConfig withAttributes(SortedMap<String, String> others) {
        return new TopicConfig(name, readQueues, writeQueues, permission, sysFlag, ordered, others);
    }

    public static TopicConfig fromJson(JsonValue value) {
        var object = JsonObject.asObject("a topic", value);
        return new TopicConfig(
                object.requiredText("topicName"),
                object.integer("readQueueNums", 16),
                object.integer("writeQueueNums", 16),
                object.integer("perm", 6),
                object.integer("topicSysFlag", 0),
                object.bool("order", false),
                object.table("attributes"));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("attributes", attributes)
                .put("order", ordered)
                .put("perm", permission)
                .put("readQueueNums", readQueues)
                .put("topicFilterType", "SINGLE_TAG")
                .put("topicName", name)
                .put("topicSysFlag", sysFlag)
                .put("writeQueueNums", writeQueues)
                .build();
    }
}
