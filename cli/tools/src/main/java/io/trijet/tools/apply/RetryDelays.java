// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.GroupRetryPolicy;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.json.JsonObject;
import io.trijet.protocol.json.MalformedJsonException;
import io.trijet.protocol.text.Units;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The human-readable form of a consumer group's retry delays: `1s,10s,5m`, or `default`. Pure.
public final class RetryDelays {
    private static final String DEFAULT = "default";

    private RetryDelays() {}

    public static String of(GroupConfig group) {
        return group.retryPolicy().map(RetryDelays::text).orElse(DEFAULT);
    }

    /// Returns the canonical form of a list of delays, or empty if `text` is invalid.
    static Optional<String> canonical(String text) {
        try {
            return Optional.of(policy(text).map(RetryDelays::text).orElse(DEFAULT));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// Adds these delays to a patch. Throws `IllegalArgumentException` if they are invalid.
    public static ConfigPatch patch(ConfigPatch patch, String text) {
        var json = policy(text)
                .map(GroupRetryPolicy::toJson)
                .orElseGet(() -> JsonObject.builder().build());
        return patch.with("groupRetryPolicy", json);
    }

    private static Optional<GroupRetryPolicy> policy(String text) {
        if (text.strip().equalsIgnoreCase(DEFAULT)) return Optional.empty();
        try {
            return Optional.of(new GroupRetryPolicy.Customized(
                    Stream.of(text.split(",", -1)).map(Units.MILLIS::parse).toList()));
        } catch (MalformedJsonException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static String text(GroupRetryPolicy policy) {
        return policy.delaysMillis().stream().map(Units.MILLIS::format).collect(Collectors.joining(","));
    }
}
