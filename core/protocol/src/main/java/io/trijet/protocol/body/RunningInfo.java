// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.name.ClientVersion;
import java.util.Optional;
import java.util.TreeMap;

/// The status of a version 5 consumer, as far as the broker knows it (RocketMQ: `ConsumerRunningInfo`). Such a consumer
/// owns no queues.
public record RunningInfo(
        ConsumerRegistration registration, int version, boolean isOrdered, long startedMillis, Optional<String> stacks)
        implements JsonBody {
    @Override
    public JsonObject toJson() {
        var properties = new TreeMap<String, String>();
        properties.put(
                "PROP_CLIENT_VERSION",
                ClientVersion.release(version)
                        .map(release -> "V" + release.replace('.', '_'))
                        .orElse(""));
        properties.put("PROP_CONSUME_TYPE", registration.type().name());
        properties.put("PROP_CONSUMEORDERLY", Boolean.toString(isOrdered));
        properties.put("PROP_CONSUMER_START_TIMESTAMP", Long.toString(startedMillis));
        return JsonObject.builder()
                .putIfPresent("jstack", stacks)
                .put("properties", properties)
                .put("subscriptionSet", registration.subscriptions(), JsonBody::toJson)
                .build();
    }
}
