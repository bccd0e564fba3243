// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.body;

import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.JsonValue;
import io.trijet.protocol.json.MalformedJsonException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// A consumer group's custom delays before a failed message is redelivered (RocketMQ: `GroupRetryPolicy`).
public sealed interface GroupRetryPolicy extends JsonBody {
    /// The longest retry delay, which is the maximum invisible time of a popped message.
    long MAX_MILLIS = Duration.ofHours(12).toMillis();

    int MAX_DELAYS = 100;

    /// Returns the delay before each retry, in order. The last one applies to all further retries.
    List<Long> delaysMillis();

    @Override
    JsonObject toJson();

    record Customized(List<Long> delaysMillis) implements GroupRetryPolicy {
        public Customized {
            delaysMillis = List.copyOf(delaysMillis);
            if (delaysMillis.isEmpty()
                    || delaysMillis.size() > MAX_DELAYS
                    || delaysMillis.stream().anyMatch(delay -> delay < 0 || delay > MAX_MILLIS))
                throw new MalformedJsonException(
                        "a retry policy must have 1 to " + MAX_DELAYS + " delays of 0 to " + MAX_MILLIS + " ms");
        }

        @Override
        public JsonObject toJson() {
            var next = JsonObject.builder()
                    .put("next", delaysMillis, delay -> JsonValue.Numeric.of(delay.longValue()))
                    .build();
            return JsonObject.builder()
                    .put("customizedRetryPolicy", next)
                    .put("type", "CUSTOMIZED")
                    .build();
        }
    }

    record Exponential(long initialMillis, long maxMillis, long multiplier) implements GroupRetryPolicy {
        public Exponential {
            if (initialMillis < 1
                    || maxMillis < initialMillis
                    || maxMillis > MAX_MILLIS
                    || multiplier < 1
                    || multiplier > MAX_MILLIS)
                throw new MalformedJsonException("an exponential retry policy needs 1 <= initial <= max <= "
                        + MAX_MILLIS + " ms, and a multiplier of 1 or more");
        }

        @Override
        public List<Long> delaysMillis() {
            var delays = new ArrayList<>(List.of(initialMillis));
            while (multiplier > 1 && delays.getLast() < maxMillis)
                delays.add(Math.min(maxMillis, delays.getLast() * multiplier));
            return delays;
        }

        @Override
        public JsonObject toJson() {
            var values = JsonObject.builder()
                    .put("initial", initialMillis)
                    .put("max", maxMillis)
                    .put("multiplier", multiplier)
                    .build();
            return JsonObject.builder()
                    .put("exponentialRetryPolicy", values)
                    .put("type", "EXPONENTIAL")
                    .build();
        }
    }

    /// Decodes a policy. Returns empty for RocketMQ's default, which is a customized policy without delays.
    static Optional<GroupRetryPolicy> fromJson(JsonObject policy) {
        var type = policy.text("type", "CUSTOMIZED").toUpperCase(Locale.ROOT);
        if (type.equals("CUSTOMIZED"))
            return policy.object("customizedRetryPolicy")
                    .map(own -> new Customized(own.list("next", delay -> JsonObject.asLong("next", delay))));
        if (!type.equals("EXPONENTIAL"))
            throw new MalformedJsonException("a retry policy must be CUSTOMIZED or EXPONENTIAL, was " + type);
        var values = policy.object("exponentialRetryPolicy")
                .orElseGet(() -> JsonObject.builder().build());
        return Optional.of(new Exponential(
                values.number("initial", 5_000), values.number("max", 7_200_000), values.number("multiplier", 2)));
    }
}
