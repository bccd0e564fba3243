// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation;

import io.trijet.protocol.body.ConsumerRegistration;
import io.trijet.protocol.body.Heartbeat;
import io.trijet.protocol.body.Subscription;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import java.nio.charset.StandardCharsets;

/// Writes a heartbeat as each `RemotingLibrary` does. Pure.
///
/// Go hashes a tag's UTF-8 bytes, writes the hash as a string, and counts versions in nanoseconds. C++ parses a tag as
/// a number instead of hashing it, writes constants as their ordinals, and omits empty lists.
final class LibraryHeartbeats {
    private LibraryHeartbeats() {}

    static JsonValue toJson(RemotingLibrary library, Heartbeat heartbeat) {
        return switch (library) {
            case JAVA_4_9, JAVA_5_5 -> heartbeat.toJson();
            case GO ->
                JsonObject.builder()
                        .put("clientID", heartbeat.clientId())
                        .put("producerDataSet", heartbeat.producerGroups(), LibraryHeartbeats::producer)
                        .put("consumerDataSet", heartbeat.consumers(), LibraryHeartbeats::ofGo)
                        .build();
            case CPP -> ofCpp(heartbeat);
        };
    }

    private static JsonObject producer(String group) {
        return JsonObject.builder().put("groupName", group).build();
    }

    private static JsonObject ofGo(ConsumerRegistration consumer) {
        return JsonObject.builder()
                .put("groupName", consumer.group())
                .put("consumeType", consumer.type().name())
                .put("messageModel", consumer.model().name())
                .put("consumeFromWhere", consumer.from().name())
                .put("subscriptionDataSet", consumer.subscriptions(), LibraryHeartbeats::ofGo)
                .put("unitMode", false)
                .build();
    }

    private static JsonObject ofGo(Subscription subscription) {
        return JsonObject.builder()
                .put("classFilterMode", false)
                .put("topic", subscription.topic())
                .put("subString", subscription.expression())
                .put("tagsSet", subscription.tags(), JsonValue.Text::new)
                .put("codeSet", subscription.tags(), tag -> new JsonValue.Text(Integer.toString(hashOfBytes(tag))))
                .put("subVersion", subscription.version() * RunPlan.MILLI)
                .put("expressionType", subscription.expressionType())
                .build();
    }

    private static int hashOfBytes(String tag) {
        int hash = 0;
        for (byte each : tag.getBytes(StandardCharsets.UTF_8)) hash = 31 * hash + Byte.toUnsignedInt(each);
        return hash;
    }

    private static JsonObject ofCpp(Heartbeat heartbeat) {
        var json = JsonObject.builder().put("clientID", heartbeat.clientId());
        if (!heartbeat.consumers().isEmpty())
            json.put("consumerDataSet", heartbeat.consumers(), LibraryHeartbeats::ofCpp);
        return json.put("producerDataSet", heartbeat.producerGroups(), LibraryHeartbeats::producer)
                .build();
    }

    private static JsonObject ofCpp(ConsumerRegistration consumer) {
        return JsonObject.builder()
                .put("consumeFromWhere", ordinal(consumer.from()))
                .put("consumeType", ordinal(consumer.type()))
                .put("groupName", consumer.group())
                .put("messageModel", ordinal(consumer.model()))
                .put("subscriptionDataSet", consumer.subscriptions(), LibraryHeartbeats::ofCpp)
                .build();
    }

    @SuppressWarnings("EnumOrdinal") // The enums of the C++ client have the same order as RocketMQ's.
    private static long ordinal(Enum<?> constant) {
        return constant.ordinal();
    }

    private static JsonObject ofCpp(Subscription subscription) {
        var json = JsonObject.builder()
                .put("subString", subscription.expression())
                .put("subVersion", Long.toString(subscription.version()))
                .put("topic", subscription.topic());
        if (subscription.tags().isEmpty()) return json.build();
        return json.put("tagsSet", subscription.tags(), JsonValue.Text::new)
                .put("codeSet", subscription.tags(), tag -> JsonValue.Numeric.of(leadingNumber(tag)))
                .build();
    }

    /// Returns the number with which the text begins, or 0, as `atoi` does.
    private static long leadingNumber(String text) {
        return Long.parseLong("0" + text.replaceFirst("[^0-9].*", ""));
    }
}
