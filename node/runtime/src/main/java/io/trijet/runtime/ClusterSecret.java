// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.protocol.access.SecretPlaceholders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The secret that all members of a cluster share, for authentication between members. It never leaves the
/// process and is never printed.
public final class ClusterSecret {
    /// The minimum length of a secret. A shorter one could be guessed from one recorded handshake.
    static final int MIN_BYTES = 16;

    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    ClusterSecret(byte[] bytes) {
        key = new SecretKeySpec(bytes, ALGORITHM);
    }

    /// Returns the fixed secret for members that communicate only over loopback and have none configured. It
    /// authenticates nothing, but keeps the protocol the same.
    static ClusterSecret none() {
        return new ClusterSecret("no secret: loopback only".getBytes(StandardCharsets.UTF_8));
    }

    /// Reads the secret from a file that only its owner may read. Only trailing white space is ignored.
    public static ClusterSecret read(Path file) throws IOException {
        if (!Files.exists(file))
            throw new IOException("secret file " + file + " does not exist: create it once with 'openssl rand -hex 32',"
                    + " with mode 600, and copy it to every node");
        var bytes = SecretFile.read("secret file", file).stripTrailing().getBytes(StandardCharsets.ISO_8859_1);
        if (bytes.length < MIN_BYTES) {
            throw new IOException("secret file " + file + " has " + bytes.length + " bytes, but at least " + MIN_BYTES
                    + " are required: fill it with random text, for example from openssl rand -hex 32");
        }
        return new ClusterSecret(bytes);
    }

    /// Returns whether the secret looks like an unexpanded variable or template expression. Such a secret is
    /// rejected when a node is formatted, but not at startup, so that existing clusters keep running.
    public boolean isPlaceholder() {
        return SecretPlaceholders.isPlaceholder(new String(key.getEncoded(), StandardCharsets.ISO_8859_1));
    }

    /// Derives a 32-byte key for another purpose. The secret cannot be recovered from it.
    public byte[] derivedKey(String purpose) {
        return proof("key for " + purpose);
    }

    /// Computes an HMAC over the label followed by the parts. The label separates proofs for different purposes.
    byte[] proof(String label, byte[]... parts) {
        try {
            var mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update(label.getBytes(StandardCharsets.UTF_8));
            for (var part : parts) mac.update(part);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform must support " + ALGORITHM, e);
        }
    }

    /// Compares two proofs in constant time.
    static boolean same(byte[] proof, byte[] expected) {
        return MessageDigest.isEqual(proof, expected);
    }

    @Override
    public String toString() {
        return "Secret[not shown]";
    }
}
