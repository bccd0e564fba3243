// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.message;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/// The handle with which a producer recalls a delayed message before it is due (RocketMQ: `RecallMessageHandle`).
public record RecallHandle(String topic, String brokerName, long dueMillis, String uniqueKey) {
    private static final String VERSION = "v1";
    private static final int PARTS = 5;

    public String encode() {
        var text = String.join(" ", VERSION, topic, brokerName, Long.toString(dueMillis), uniqueKey);
        return Base64.getUrlEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Decodes a handle. Returns empty if it is malformed.
    public static Optional<RecallHandle> decode(String encoded) {
        try {
            var parts =
                    new String(Base64.getUrlDecoder().decode(encoded), StandardCharsets.UTF_8).split(" ", PARTS + 1);
            if (parts.length < PARTS || !parts[0].equals(VERSION)) return Optional.empty();
            return Optional.of(new RecallHandle(parts[1], parts[2], Long.parseLong(parts[3]), parts[4]));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }
}
