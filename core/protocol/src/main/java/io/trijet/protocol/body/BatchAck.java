// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;

/// Acknowledges many popped messages (RocketMQ: `BatchAckMessageRequestBody`).
public record BatchAck(String broker, List<Entry> entries) implements JsonBody {
    /// Messages of one pop in one queue: bit i stands for the one at `firstOffset + i`.
    public record Entry(
            String group, String topic, int queueId, long firstOffset, long poppedMillis, BitSet messages) {}

    public BatchAck {
        entries = List.copyOf(entries);
    }

    public static BatchAck fromJson(JsonValue value) {
        var object = JsonObject.asObject("a batch of acknowledgements", value);
        return new BatchAck(
                object.text("brokerName", ""),
                object.array("acks").stream().map(BatchAck::entry).toList());
    }

    private static Entry entry(JsonValue value) {
        var object = JsonObject.asObject("an acknowledgement", value);
        return new Entry(
                object.requiredText("c"),
                object.requiredText("t"),
                object.integer("q", 0),
                object.number("so", 0),
                object.number("pt", 0),
                bits(object.requiredText("b")));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("brokerName", broker)
                .put("acks", entries, BatchAck::toJson)
                .build();
    }

    private static JsonObject toJson(Entry entry) {
        return JsonObject.builder()
                .put("c", entry.group)
                .put("t", entry.topic)
                .put("q", entry.queueId)
                .put("so", entry.firstOffset)
                .put("pt", entry.poppedMillis)
                .put("b", Base64.getEncoder().encodeToString(entry.messages.toByteArray()))
                .build();
    }

    private static BitSet bits(String text) {
        try {
            return BitSet.valueOf(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            throw new MalformedJsonException("b must be Base64, was '" + text + "'");
        }
    }
}
