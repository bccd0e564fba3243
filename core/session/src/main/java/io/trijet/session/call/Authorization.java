// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.call;

import io.trijet.protocol.SignedText;
import java.util.HashMap;
import java.util.Optional;

/// Parses the header with which a gRPC client authenticates: `MQv2-HMAC-SHA1 Credential=user,
/// SignedHeaders=x-mq-date-time, Signature=27AD…`. Pure.
final class Authorization {
    private Authorization() {}

    /// Parses the header; returns empty if it names no user. `time` is the signed date header. It comes from the
    /// client's clock and is not checked against this node's.
    static Optional<SignedText> read(String header, String time) {
        var parts = new HashMap<String, String>();
        for (var part : header.substring(header.indexOf(' ') + 1).split(",", -1)) {
            int equals = part.indexOf('=');
            if (equals > 0)
                parts.put(
                        part.substring(0, equals).strip(),
                        part.substring(equals + 1).strip());
        }
        // A region and a service may follow the user name.
        var user = parts.getOrDefault("Credential", "").split("/", 2)[0];
        return user.isEmpty()
                ? Optional.empty()
                : Optional.of(new SignedText(user, time, parts.getOrDefault("Signature", "")));
    }
}
