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
    /// A shorter one can be guessed from one recorded handshake.
    static final int SHORTEST_BYTES = 16;

    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    ClusterSecret(byte[] bytes) {
        key = new SecretKeySpec(bytes, ALGORITHM);
    }

    /// Used if members only talk over loopback and no secret is configured: it proves nothing, but the
    /// protocol stays the same.
    static ClusterSecret none() {
        return new ClusterSecret("no secret: loopback only".getBytes(StandardCharsets.UTF_8));
    }

    /// Reads a file that only its owner may read. All its bytes count, except for white space at the end.
    public static ClusterSecret read(Path file) throws IOException {
        if (!Files.exists(file))
            throw new IOException("secret file " + file + " does not exist: create it once with 'openssl rand -hex 32',"
                    + " with mode 600, and copy it to every node");
        var bytes = SecretFile.read("secret file", file).stripTrailing().getBytes(StandardCharsets.ISO_8859_1);
        if (bytes.length < SHORTEST_BYTES) {
            throw new IOException(
                    "secret file " + file + " has " + bytes.length + " bytes, but at least " + SHORTEST_BYTES
                            + " are required: fill it with random text, for example from openssl rand -hex 32");
        }
        return new ClusterSecret(bytes);
    }

    /// True if the file held a variable or template expression. A cluster that already uses it keeps running.
    public boolean isPlaceholder() {
        return SecretPlaceholders.isPlaceholder(new String(key.getEncoded(), StandardCharsets.ISO_8859_1));
    }

    /// Derives a 32-byte key for another purpose. The secret cannot be recovered from it.
    public byte[] derivedKey(String purpose) {
        return proof("key for " + purpose);
    }

    /// A keyed hash (HMAC) over a label, which separates proofs for different purposes, and the parts, in
    /// order.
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

    /// Compares in constant time.
    static boolean same(byte[] proof, byte[] expected) {
        return MessageDigest.isEqual(proof, expected);
    }

    @Override
    public String toString() {
        return "Secret[not shown]";
    }
}
