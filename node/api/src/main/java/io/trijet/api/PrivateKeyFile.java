// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/// Reads a private key from a PEM file, in each of the formats that CA tools write:
///
/// | block | form | written by |
/// |---|---|---|
/// | `PRIVATE KEY` | PKCS#8 | `openssl genpkey`, `openssl pkcs12 -nodes`, certbot |
/// | `ENCRYPTED PRIVATE KEY` | PKCS#8 with a password | `openssl pkcs12` |
/// | `EC PRIVATE KEY` | SEC 1 | acme.sh, step, `openssl ecparam` |
/// | `RSA PRIVATE KEY` | PKCS#1 | acme.sh, older openssl |
///
/// The last two are converted to PKCS#8 by prepending a header: `SEQUENCE { INTEGER 0, SEQUENCE { algorithm, parameters
/// }, OCTET STRING { key } }`.
public final class PrivateKeyFile {
    private static final List<String> ALGORITHMS = List.of("EC", "RSA", "Ed25519", "Ed448", "RSASSA-PSS");

    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    private static final int CURVE = 0xa0;
    private static final byte[] VERSION = {0x02, 0x01, 0x00};
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");

    private PrivateKeyFile() {}

    /// Reads the file's first private key, decrypting it with `password` if it is encrypted. On failure, throws
    /// `IOException` with the problem and its remedy.
    public static PrivateKey read(Path file, Optional<String> password) throws IOException {
        for (var block : PemFile.read(file).blocks()) {
            if (!block.label().endsWith("PRIVATE KEY")) continue;
            if (block.headers().contains("ENCRYPTED"))
                throw new IOException("the key in " + file
                        + " uses OpenSSL's legacy encryption: convert it with 'openssl pkcs8 -topk8 -in OLD -out NEW'");
            if (block.label().startsWith("ENCRYPTED") && password.isEmpty())
                throw new IOException(
                        "the key in " + file + " is encrypted: set tls-key-password-file to a file with its password,"
                                + " or decrypt it with 'openssl pkey -in OLD -out NEW'");
            try {
                return key(pkcs8(block, password));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                var isEncrypted = password.isPresent() ? ", or its password is wrong" : "";
                throw new IOException(file + " contains no readable private key" + isEncrypted, e);
            }
        }
        throw new IOException(file + " contains no private key: it has no 'BEGIN PRIVATE KEY' block");
    }

    private static PKCS8EncodedKeySpec pkcs8(PemFile.Block block, Optional<String> password)
            throws GeneralSecurityException {
        return switch (block.label()) {
            case "ENCRYPTED PRIVATE KEY" -> decrypted(block.bytes(), password.orElseThrow());
            case "EC PRIVATE KEY" -> wrapped(joined(EC, curve(block.bytes())), block.bytes());
            case "RSA PRIVATE KEY" -> wrapped(RSA, block.bytes());
            case String _ -> new PKCS8EncodedKeySpec(block.bytes());
        };
    }

    private static PKCS8EncodedKeySpec decrypted(byte[] bytes, String password) throws GeneralSecurityException {
        try {
            var encrypted = new EncryptedPrivateKeyInfo(bytes);
            var parameters = encrypted.getAlgParameters();
            // For PBES2, only the parameters' `toString` names the key derivation function and cipher.
            var algorithm = encrypted.getAlgName().equals("PBES2") ? parameters.toString() : encrypted.getAlgName();
            var key = SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password.toCharArray()));
            var cipher = Cipher.getInstance(algorithm);
            cipher.init(Cipher.DECRYPT_MODE, key, parameters);
            return encrypted.getKeySpec(cipher);
        } catch (IOException e) {
            throw new GeneralSecurityException("not an encrypted key", e);
        }
    }

    /// Decodes the key by trying each algorithm, because the JDK cannot detect the algorithm from the encoding.
    private static PrivateKey key(PKCS8EncodedKeySpec spec) throws GeneralSecurityException {
        GeneralSecurityException last = new GeneralSecurityException("unsupported key algorithm");
        for (var algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (GeneralSecurityException e) {
                last = e;
            }
        }
        throw last;
    }

    private static PKCS8EncodedKeySpec wrapped(byte[] algorithm, byte[] key) {
        return new PKCS8EncodedKeySpec(
                element(SEQUENCE, joined(VERSION, element(SEQUENCE, algorithm), element(OCTETS, key))));
    }

    /// Extracts the curve from a SEC 1 key: `SEQUENCE { INTEGER 1, OCTET STRING { key }, [0] { curve }, ... }`.
    private static byte[] curve(byte[] key) {
        int at = contentOf(key, 0);
        while (at < key.length) {
            int from = contentOf(key, at);
            if (from > key.length) break;
            int end = from + lengthAt(key, at);
            if (end < from || end > key.length) break;
            if ((key[at] & 0xff) == CURVE) return Arrays.copyOfRange(key, from, end);
            at = end;
        }
        throw new IllegalArgumentException("the key does not name its curve");
    }

    /// Returns the offset of the content of the DER element that starts at offset `at`.
    private static int contentOf(byte[] der, int at) {
        if (at + 1 >= der.length) throw new IllegalArgumentException("the key is truncated");
        int first = der[at + 1] & 0xff;
        return at + 2 + (first < 0x80 ? 0 : first & 0x7f);
    }

    private static int lengthAt(byte[] der, int at) {
        int first = der[at + 1] & 0xff;
        if (first < 0x80) return first;
        int length = 0;
        for (int i = 0; i < (first & 0x7f); i++) length = (length << 8) | (der[at + 2 + i] & 0xff);
        return length;
    }

    private static byte[] element(int tag, byte[] content) {
        var out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < 0x80) {
            out.write(content.length);
        } else {
            out.write(0x82);
            out.write(content.length >> 8);
            out.write(content.length);
        }
        out.writeBytes(content);
        return out.toByteArray();
    }

    private static byte[] joined(byte[]... parts) {
        var out = new ByteArrayOutputStream();
        for (var part : parts) out.writeBytes(part);
        return out.toByteArray();
    }
}
