// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// A part of one list of transactions (see `TransactionRequest.Stage`). The list continues at the index `next`, or
/// ends there if `isLast`. `corruptCount` entries, of any topic, could not be read.
public record TransactionPage(List<Entry> entries, long next, boolean isLast, int corruptCount) implements JsonBody {
    /// The state of a transaction, as recorded in one entry.
    public enum State {
        UNDECIDED,
        GIVEN_UP,
        COMMITTED,
        ROLLED_BACK
    }

    /// One listed transaction. `halfOffset`, the physical offset of its half message, identifies it in all lists.
    public record Entry(
            long index,
            long halfOffset,
            State state,
            String topic,
            String messageId,
            String keys,
            String producerGroup,
            long bornMillis) {
        private static Entry fromJson(JsonValue value) {
            var one = JsonObject.asObject("a transaction", value);
            return new Entry(
                    one.number("index", 0),
                    one.number("halfOffset", 0),
                    one.constant("state", State.UNDECIDED),
                    one.text("topic", ""),
                    one.text("messageId", ""),
                    one.text("keys", ""),
                    one.text("producerGroup", ""),
                    one.number("bornMillis", 0));
        }

        private JsonObject toJson() {
            return JsonObject.builder()
                    .put("index", index)
                    .put("halfOffset", halfOffset)
                    .put("state", state.name())
                    .put("topic", topic)
                    .put("messageId", messageId)
                    .put("keys", keys)
                    .put("producerGroup", producerGroup)
                    .put("bornMillis", bornMillis)
                    .build();
        }
    }

    public TransactionPage {
        entries = List.copyOf(entries);
    }

    public static TransactionPage fromJson(JsonValue value) {
        var page = JsonObject.asObject("transactions", value);
        return new TransactionPage(
                page.list("entries", Entry::fromJson),
                page.number("next", 0),
                page.bool("isLast", true),
                page.integer("corruptCount", 0));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("entries", entries, Entry::toJson)
                .put("next", next)
                .put("isLast", isLast)
                .put("corruptCount", corruptCount)
                .build();
    }
}
