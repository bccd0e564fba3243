// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// Encrypts (seals) users' secrets before they are logged, and decrypts (opens) them.
///
/// RocketMQ's signatures are verified with the secret itself, so a hash is not enough: the secret is encrypted with
/// AES-GCM, under a key that is not in the data directory. The nonce is a keyed hash of user and secret, so the same
/// secret gives the same ciphertext on every node, and two secrets never share a nonce. Without a key, the secret is
/// stored in plain text.
///
/// ```
/// aes: ┼ Base64 of: nonce 12 ┼ encrypted secret ┼ tag 16        plain: ┼ secret
/// ```
public final class UserSecrets {
    private static final String SEALED = "aes:";
    private static final String PLAIN = "plain:";
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final String NONCE_ALGORITHM = "HmacSHA256";

    private final Optional<byte[]> key;

    private UserSecrets(Optional<byte[]> key) {
        this.key = key;
    }

    /// Returns an instance that encrypts with `key`, which must have 32 bytes and be the same on all members.
    public static UserSecrets sealedWith(byte[] key) {
        if (key.length != 32) throw new IllegalArgumentException("the key has " + key.length + " bytes, expected 32");
        return new UserSecrets(Optional.of(key.clone()));
    }

    public static UserSecrets unsealed() {
        return new UserSecrets(Optional.empty());
    }

    public String seal(String user, String secret) {
        if (key.isEmpty()) return PLAIN + secret;
        var text = secret.getBytes(StandardCharsets.UTF_8);
        try {
            var nonce = nonce(key.get(), user, text);
            var sealed = cipher(Cipher.ENCRYPT_MODE, key.get(), user, nonce).doFinal(text);
            var whole = Arrays.copyOf(nonce, nonce.length + sealed.length);
            System.arraycopy(sealed, 0, whole, nonce.length, sealed.length);
            return SEALED + Base64.getEncoder().encodeToString(whole);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has AES-GCM and " + NONCE_ALGORITHM, e);
        }
    }

    /// Decrypts a user's secret. Returns empty if it was encrypted with another key.
    public Optional<String> open(String user, String sealedSecret) {
        if (sealedSecret.startsWith(PLAIN)) return Optional.of(sealedSecret.substring(PLAIN.length()));
        if (key.isEmpty() || !sealedSecret.startsWith(SEALED)) return Optional.empty();
        try {
            var whole = Base64.getDecoder().decode(sealedSecret.substring(SEALED.length()));
            if (whole.length < NONCE_BYTES) return Optional.empty();
            var nonce = Arrays.copyOf(whole, NONCE_BYTES);
            var text = cipher(Cipher.DECRYPT_MODE, key.get(), user, nonce)
                    .doFinal(whole, NONCE_BYTES, whole.length - NONCE_BYTES);
            return Optional.of(new String(text, StandardCharsets.UTF_8));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Cipher cipher(int mode, byte[] key, String user, byte[] nonce) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, nonce));
        // Bind the ciphertext to the user name, so that it is invalid for any other user.
        cipher.updateAAD(user.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }

    private static byte[] nonce(byte[] key, String user, byte[] secret) throws GeneralSecurityException {
        var mac = Mac.getInstance(NONCE_ALGORITHM);
        mac.init(new SecretKeySpec(key, NONCE_ALGORITHM));
        mac.update(user.getBytes(StandardCharsets.UTF_8));
        mac.update((byte) 0);
        return Arrays.copyOf(mac.doFinal(secret), NONCE_BYTES);
    }
}
