// SPDX-License-Identifier: Apache-2.0
package io.trijet.api.answer;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/// Rows of the lists `GET /v1/topics`, `groups`, `queues` and `clients`.
public final class NodeRows {
    private NodeRows() {}

    /// Queues are those of each broker name, `messages` those that are kept in all, and `bytes` about their size:
    /// empty until that is known.
    public record TopicRow(
            String topic, int readQueues, int writeQueues, int permission, long messages, Optional<Long> bytes) {}

    /// A consumer group, its clients on this node, and how many messages it has yet to read.
    public record ConsumerRow(String group, long clients, long lag) {}

    /// A queue of a broker name: the first offset that is kept, and the next one.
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
