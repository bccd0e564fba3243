// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// Progress as reported by each client of a group (RocketMQ: `GetConsumerStatusBody`).
public record ConsumerStatus(SortedMap<String, SortedMap<MessageQueue, Long>> clients) implements JsonBody {
    public ConsumerStatus {
        clients = Collections.unmodifiableSortedMap(new TreeMap<>(clients));
    }

    /// Decodes the offsets in one client's response.
    public static SortedMap<MessageQueue, Long> readOne(JsonValue value) {
        return QueueTables.read(
                JsonObject.asObject("a consumer's status", value),
                "messageQueueTable",
                offset -> JsonObject.asLong("messageQueueTable", offset));
    }

    @Override
    public JsonObject toJson() {
        var table = JsonObject.builder();
        clients.forEach((client, offsets) -> table.put(client, QueueTables.write(offsets, JsonValue.Numeric::of)));
        return JsonObject.builder().put("consumerTable", table.build()).build();
    }
}
