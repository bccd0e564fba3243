// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Tables whose keys are whole queue objects. That is not valid JSON, but RocketMQ's Java clients write it and
/// expect it (fastjson).
final class QueueTables {
    private QueueTables() {}

    static <V> JsonObject write(SortedMap<MessageQueue, V> table, Function<V, JsonValue> value) {
        return JsonObject.of(
                table.entrySet(), entry -> entry.getKey().toJson(), entry -> value.apply(entry.getValue()));
    }

    static <V> SortedMap<MessageQueue, V> read(JsonObject object, String name, Function<JsonValue, V> value) {
        var table = new TreeMap<MessageQueue, V>();
        object.object(name)
                .ifPresent(members -> members.members()
                        .forEach(
                                member -> table.put(MessageQueue.fromJson(member.key()), value.apply(member.value()))));
        return table;
    }
}
