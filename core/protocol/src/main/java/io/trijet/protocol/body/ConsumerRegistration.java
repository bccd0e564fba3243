// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.util.List;

/// One consumer group of a client (RocketMQ: `ConsumerData`).
public record ConsumerRegistration(
        String group, ConsumeType type, MessageModel model, ConsumeFrom from, List<Subscription> subscriptions)
        implements JsonBody {
    public ConsumerRegistration {
        subscriptions = List.copyOf(subscriptions);
    }

    public static ConsumerRegistration fromJson(JsonValue value) {
        var object = JsonObject.asObject("a consumer", value);
        return new ConsumerRegistration(
                object.requiredText("groupName"),
                object.constant("consumeType", ConsumeType.CONSUME_PASSIVELY),
                object.constant("messageModel", MessageModel.CLUSTERING),
                object.constant("consumeFromWhere", ConsumeFrom.CONSUME_FROM_LAST_OFFSET),
                object.list("subscriptionDataSet", Subscription::fromJson));
    }

    @Override
    public JsonObject toJson() {
        return JsonObject.builder()
                .put("consumeFromWhere", from.name())
                .put("consumeType", type.name())
                .put("groupName", group)
                .put("messageModel", model.name())
                .put("subscriptionDataSet", subscriptions, JsonBody::toJson)
                .put("unitMode", false)
                .build();
    }
}
