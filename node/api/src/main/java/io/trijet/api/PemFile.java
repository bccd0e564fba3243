// SPDX-License-Identifier: Apache-2.0
package io.trijet.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// A file of certificates and keys in PEM (RFC 7468). Text around the blocks is allowed, as `openssl pkcs12` writes it,
/// and several kinds of block may share a file.
public record PemFile(Path file, String text) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    /// A PEM block: its label, any `name: value` header lines, and the Base64 data.
    record Block(String label, String headers, String base64) {
        byte[] bytes() {
            return Base64.getMimeDecoder().decode(base64);
        }
    }

    /// Reads the file. Throws `IOException` with a message for the user if it is missing or unreadable.
    public static PemFile read(Path file) throws IOException {
        try {
            return new PemFile(file, Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            throw new IOException(file + " does not exist", e);
        } catch (IOException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    List<Block> blocks() {
        var blocks = new ArrayList<Block>();
        var found = BLOCK.matcher(text);
        while (found.find()) {
            var content = found.group(2).replace("\r", "");
            int headersEnd = content.indexOf("\n\n");
            boolean hasHeaders =
                    headersEnd > 0 && content.substring(0, headersEnd).contains(":");
            blocks.add(new Block(
                    found.group(1),
                    hasHeaders ? content.substring(0, headersEnd) : "",
                    hasHeaders ? content.substring(headersEnd) : content));
        }
        return blocks;
    }

    /// Returns all certificates in file order.
    public List<X509Certificate> certificates() throws IOException {
        var found = new ArrayList<X509Certificate>();
        try {
            var factory = CertificateFactory.getInstance("X.509");
            for (var block : blocks())
                if (block.label().endsWith("CERTIFICATE")
                        && factory.generateCertificate(new ByteArrayInputStream(block.bytes()))
                                instanceof X509Certificate one) found.add(one);
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException(file + " contains a certificate that cannot be read", e);
        }
        if (found.isEmpty()) throw new IOException(file + " contains no certificate");
        return found;
    }

    /// Returns the certificate chain without duplicates, leaf first and each certificate followed by its issuer.
    /// Servers must send this order, but files from CAs may have any order and repeat certificates.
    public List<X509Certificate> chain() throws IOException {
        var left = new ArrayList<>(certificates());
        Optional<X509Certificate> next = left.stream()
                .filter(one -> left.stream().noneMatch(other -> isIssuer(one, other)))
                .findFirst();
        var chain = new ArrayList<X509Certificate>();
        for (var one = next.orElse(left.getFirst()); ; one = next.get()) {
            chain.add(one);
            var last = one;
            left.removeIf(last::equals);
            next = left.stream().filter(other -> isIssuer(other, last)).findFirst();
            if (next.isEmpty()) return chain;
        }
    }

    private static boolean isIssuer(X509Certificate issuer, X509Certificate of) {
        return !issuer.equals(of) && issuer.getSubjectX500Principal().equals(of.getIssuerX500Principal());
    }

    @Override
    public String toString() {
        return "PemFile[" + file + "]";
    }
}
