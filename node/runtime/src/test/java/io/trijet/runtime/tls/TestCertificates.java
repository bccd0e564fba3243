// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.tls;

import io.trijet.runtime.certificate.Issuer;
import io.trijet.runtime.metrics.CountingMeter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/// Certificates for tests, issued once for all of them. Temporary, like the directory that holds them.
public final class TestCertificates {
    private static final Path DIRECTORY = directory();
    public static final Path ISSUER = DIRECTORY.resolve(Issuer.CERTIFICATE);
    public static final CertificateFiles NODE = issue("node", List.of("localhost", "127.0.0.1"));

    private TestCertificates() {}

    private static Path directory() {
        try {
            var directory = Files.createTempDirectory("trijet-certificates");
            directory.toFile().deleteOnExit();
            return directory;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static CertificateFiles issue(String name, List<String> hosts) {
        try {
            var issued = Issuer.in(DIRECTORY).issue(name, hosts, 365);
            for (var file : List.of(issued.certificate(), issued.key(), ISSUER, DIRECTORY.resolve("ca.p12")))
                file.toFile().deleteOnExit();
            return new CertificateFiles(issued.certificate(), issued.key(), Optional.empty(), Optional.of(ISSUER));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException("nobody interrupts tests", e);
        }
    }

    /// For a client that trusts only the issuer of these certificates.
    public static SSLContext client() throws Exception {
        var context = SSLContext.getInstance("TLS");
        context.init(null, NODE.read().trust().getTrustManagers(), null);
        return context;
    }

    /// The same, and it shows the node's certificate if it is asked for one.
    public static SSLContext clientWithCertificate() throws Exception {
        return clientShowing(NODE);
    }

    /// A client with the certificate and the trusted issuers of these files.
    public static SSLContext clientShowing(CertificateFiles files) throws Exception {
        var credentials = files.read();
        var context = SSLContext.getInstance("TLS");
        context.init(credentials.keys().getKeyManagers(), credentials.trust().getTrustManagers(), null);
        return context;
    }

    /// For a server with the node's certificate.
    public static SSLContext server() throws Exception {
        var context = SSLContext.getInstance("TLS");
        context.init(NODE.read().keys().getKeyManagers(), null, null);
        return context;
    }

    /// TLS between members. `whoCloses` gets what must be closed.
    public static PortTls members(TlsMode mode, Consumer<AutoCloseable> whoCloses) throws IOException {
        if (mode == TlsMode.DISABLED) return PortTls.OFF;
        var settings =
                new TlsSettings(TlsMode.DISABLED, mode, false, TlsSettings.ClientAuthPolicy.NOBODY, Optional.of(NODE));
        var tls = NodeTls.open(settings, new CountingMeter());
        whoCloses.accept(tls);
        return tls.members();
    }
}
