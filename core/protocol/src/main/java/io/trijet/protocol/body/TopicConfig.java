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

    /// Readable and writable, without flags and attributes.
    public static TopicConfig of(String name, int queues, int permission) {
        return new TopicConfig(name, queues, queues, permission, 0, false, Collections.emptySortedMap());
    }

    /// Whether the order of its messages matters: it has the type FIFO, or is an ordered topic.
    public boolean isFifo() {
        return ordered || messageType().equals("FIFO");
    }

    /// Whether its queues stand for priorities, of which consumers that pop get the highest first.
    public boolean hasPriorities() {
        return messageType().equals("PRIORITY");
    }

    /// Its attribute `message.type`; empty if it has none.
    public String messageType() {
        return attributes.getOrDefault(MESSAGE_TYPE, "");
    }

    /// Whether a topic with these settings on its broker names is a FIFO topic.
    public static boolean isAnyFifo(Collection<TopicConfig> onEach) {
        return onEach.stream().anyMatch(TopicConfig::isFifo);
    }

    /// With this many queues for producers. Consumers go on reading the queues that producers no longer fill.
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
