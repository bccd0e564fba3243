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

    /// Returns whether an `Authorization` header contains this token, either as `Bearer TOKEN` or, for browsers, as
    /// the Basic password of any user.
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

    /// Compares the given text with the token in constant time.
    private boolean isSame(String given) {
        return MessageDigest.isEqual(given.strip().getBytes(StandardCharsets.UTF_8), bytes);
    }

    @Override
    public String toString() {
        return "AccessToken[hidden]";
    }
}
