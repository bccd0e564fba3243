// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// A client's heartbeat with its producer and consumer groups (RocketMQ: `HeartbeatData`).
/// `withoutSubscriptions`: they are unchanged and identified by `fingerprint`.
public record Heartbeat(
        String clientId,
        List<String> producerGroups,
        List<ConsumerRegistration> consumers,
        int fingerprint,
        boolean withoutSubscriptions)
        implements JsonBody {
    public Heartbeat {
        producerGroups = List.copyOf(producerGroups);
        consumers = List.copyOf(consumers);
    }

    public static Heartbeat fromJson(JsonValue value) {
        var object = JsonObject.asObject("a heartbeat", value);
        return new Heartbeat(
                object.requiredText("clientID"),
                object.list("producerDataSet", Heartbeat::producerGroup),
                object.list("consumerDataSet", ConsumerRegistration::fromJson),
                object.integer("heartbeatFingerprint", 0),
                object.bool("withoutSub", false));
    }

    private static String producerGroup(JsonValue producer) {
        return JsonObject.asObject("producerDataSet", producer).requiredText("groupName");
    }

    private static JsonObject producer(String group) {
        return JsonObject.builder().put("groupName", group).build();
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("clientID", clientId)
                .put("consumerDataSet", consumers, JsonBody::toJson)
                .put("heartbeatFingerprint", fingerprint)
                .put("producerDataSet", producerGroups, Heartbeat::producer)
                .put("withoutSub", withoutSubscriptions)
                .build();
    }
}
