// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import java.util.Optional;

/// A group's subscription to a topic, if it has members that subscribe (RocketMQ:
/// `QuerySubscriptionResponseBody`).
public record GroupSubscription(String group, String topic, Optional<Subscription> subscription) implements JsonBody {
    @Override
    public JsonObject toJson() {
        var body = JsonObject.builder().put("group", group).put("topic", topic);
        subscription.ifPresent(wanted -> body.put("subscriptionData", wanted.toJson()));
        return body.build();
    }
}
