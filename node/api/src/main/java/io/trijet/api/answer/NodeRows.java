// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/// Rows of the lists `GET /v1/topics`, `groups`, `queues` and `clients`.
public final class NodeRows {
    private NodeRows() {}

    /// A topic. The queue counts are per shard. `messages` is the number of retained messages on all shards, and
    /// `bytes` their approximate size, or empty until it is known.
    public record TopicRow(
            String topic, int readQueues, int writeQueues, int permission, long messages, Optional<Long> bytes) {}

    /// A consumer group, its clients on this node, and how many messages it has yet to read.
    public record ConsumerRow(String group, long clients, long lag) {}

    /// A queue of a shard, with its first retained offset and the next offset to be written.
    public record QueueRow(
            @JsonProperty("group") String brokerName, String topic, int queue, long minOffset, long maxOffset) {}

    /// A client that is connected to this node.
    public record ClientRow(
            String client,
            String address,
            String language,
            int version,
            List<String> producerGroups,
            List<String> consumerGroups,
            long lastHeardMillisAgo) {}
}
