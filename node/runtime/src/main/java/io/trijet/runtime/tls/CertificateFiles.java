// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.trijet.api.PemFile;
import io.trijet.api.PrivateKeyFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The PEM files of a certificate: the certificate chain, its private key, the key's password, and the issuers whose
/// client certificates are accepted.
public record CertificateFiles(Path certificate, Path key, Optional<Path> password, Optional<Path> trust) {
    /// Reads and validates the files. On failure, throws `IOException` with the invalid file and the remedy.
    NodeCertificate read() throws IOException {
        var secret = password.isPresent() ? Optional.of(secret(password.get())) : Optional.<String>empty();
        var issuers = trust.isPresent() ? PemFile.read(trust.get()).certificates() : List.<X509Certificate>of();
        var chain = PemFile.read(certificate).chain();
        return new NodeCertificate(PrivateKeyFile.read(key, secret), chain, issuers);
    }

    /// Reads the key's password as UTF-8, because it may contain non-ASCII characters.
    private static String secret(Path file) throws IOException {
        var bytes = PemFile.read(file).text().getBytes(StandardCharsets.ISO_8859_1);
        return new String(bytes, StandardCharsets.UTF_8).strip();
    }

    /// Returns a hash that changes when the content of any of the files changes.
    String fingerprint() {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            for (var file : Stream.of(Optional.of(certificate), Optional.of(key), password, trust)
                    .flatMap(Optional::stream)
                    .toList()) digest.update(Files.exists(file) ? Files.readAllBytes(file) : new byte[1]);
            return HexFormat.of().formatHex(digest.digest());
        } catch (IOException e) {
            return "unreadable: " + e.getMessage();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
