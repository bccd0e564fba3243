// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// The connected consumers of a group and their subscriptions (RocketMQ: `ConsumerConnection`).
public record ConsumerConnections(
        List<ClientConnection> connections,
        ConsumeType type,
        MessageModel model,
        ConsumeFrom from,
        List<Subscription> subscriptions)
        implements JsonBody {
    public ConsumerConnections {
        connections = List.copyOf(connections);
        subscriptions = List.copyOf(subscriptions);
    }

    public static ConsumerConnections fromJson(JsonValue value) {
        var object = JsonObject.asObject("consumer connections", value);
        return new ConsumerConnections(
                object.list("connectionSet", ClientConnection::fromJson),
                object.constant("consumeType", ConsumeType.CONSUME_PASSIVELY),
                object.constant("messageModel", MessageModel.CLUSTERING),
                object.constant("consumeFromWhere", ConsumeFrom.CONSUME_FROM_LAST_OFFSET),
                object.values("subscriptionTable", Subscription::fromJson));
    }

    @Override
    public JsonObject toJson() {
        var table = JsonObject.of(subscriptions, each -> new JsonValue.Text(each.topic()), Subscription::toJson);
        return JsonObject.builder()
                .put("connectionSet", connections, JsonBody::toJson)
                .put("consumeFromWhere", from.name())
                .put("consumeType", type.name())
                .put("messageModel", model.name())
                .put("subscriptionTable", table)
                .build();
    }
}
