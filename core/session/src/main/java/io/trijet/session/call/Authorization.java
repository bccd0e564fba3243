// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.protocol.SignedText;
import java.util.HashMap;
import java.util.Optional;

/// Parses the header with which a gRPC client authenticates: `MQv2-HMAC-SHA1 Credential=user,
/// SignedHeaders=x-mq-date-time, Signature=27AD…`. Pure.
final class Authorization {
    private Authorization() {}

    /// `time` is the header that was signed, by the client's own clock: it is not compared with this one's. Empty if
    /// the client names no user.
    static Optional<SignedText> read(String header, String time) {
        var parts = new HashMap<String, String>();
        for (var part : header.substring(header.indexOf(' ') + 1).split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals > 0)
                parts.put(
                        part.substring(0, equals).strip(),
                        part.substring(equals + 1).strip());
        }
        // More may follow the user: a region, a service.
        var user = parts.getOrDefault("Credential", "").split("/", 2)[0];
        return user.isEmpty()
                ? Optional.empty()
                : Optional.of(new SignedText(user, time, parts.getOrDefault("Signature", "")));
    }
}
