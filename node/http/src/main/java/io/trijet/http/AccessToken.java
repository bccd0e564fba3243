// SPDX-License-Identifier: Apache-2.0
package io.trijet.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;

/// The secret token that callers of an HTTP server must present. Its text form does not reveal it.
public final class AccessToken {
    private final byte[] bytes;

    public AccessToken(String text) {
        bytes = text.getBytes(StandardCharsets.UTF_8);
    }

    /// True if an `Authorization` header has it: as `Bearer TOKEN` or, as browsers do by themselves, as the
    /// password of any user.
    public boolean isIn(String authorization) {
        if (authorization.startsWith("Bearer ")) return isSame(authorization.substring("Bearer ".length()));
        if (authorization.startsWith("Basic ")) return isSame(password(authorization.substring("Basic ".length())));
        return false;
    }

    private static String password(String encoded) {
        try {
            var pair = new String(Base64.getDecoder().decode(encoded.strip()), StandardCharsets.UTF_8);
            return pair.substring(pair.indexOf(':') + 1);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /// Compares in constant time.
    private boolean isSame(String given) {
        return MessageDigest.isEqual(given.strip().getBytes(StandardCharsets.UTF_8), bytes);
    }

    @Override
    public String toString() {
        return "AccessToken[hidden]";
    }
}
