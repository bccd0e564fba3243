// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKey;

/// Tamper-proof texts that a browser stores. Each has an expiry time and an HMAC over the text, that time and its
/// purpose.
///
/// The format is `TEXT.SECONDS.HASH`, with text and hash in URL-safe base64.
record SealedText(String purpose, SecretKey key) {
    private static final String ALGORITHM = "HmacSHA256";
    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
    private static final int PARTS = 3;

    String seal(String text, Instant until) {
        var sealed = ENCODER.encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "." + until.getEpochSecond();
        return sealed + "." + ENCODER.encodeToString(hash(sealed));
    }

    /// Returns the original text, or empty if it was not sealed with this key for this purpose, or has expired.
    Optional<String> open(String sealed, Instant now) {
        var parts = sealed.split("\\.", -1);
        if (parts.length != PARTS) return Optional.empty();
        try {
            boolean isOwn = MessageDigest.isEqual(
                    hash(parts[0] + "." + parts[1]), Base64.getUrlDecoder().decode(parts[2]));
            if (!isOwn || now.getEpochSecond() >= Long.parseLong(parts[1])) return Optional.empty();
            return Optional.of(new String(Base64.getUrlDecoder().decode(parts[0]), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private byte[] hash(String text) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update((purpose + "\n").getBytes(StandardCharsets.UTF_8));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must support " + ALGORITHM, e);
        }
    }
}
