// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.limits;

import io.trijet.harness.cluster.NodePlan;
import io.trijet.integration.cluster.ClusterSetup;
import io.trijet.runtime.certificate.Issuer;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// A certificate for the nodes of a test, and client sockets that trust it.
final class TlsSockets {
    private final Issuer.Issued issued;
    private final SSLContext context = SSLContext.getInstance("TLS");

    TlsSockets(Path directory) throws Exception {
        issued = Issuer.in(directory).issue("node", List.of(NodePlan.HOST), 365);
        var trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (var pem = Files.newInputStream(directory.resolve(Issuer.CERTIFICATE))) {
            trusted.setCertificateEntry(
                    "issuer", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        context.init(null, trust.getTrustManagers(), null);
    }

    /// The nodes accept clients with and without TLS.
    ClusterSetup permittedIn(ClusterSetup setup) {
        return setup.with("tls", "permissive")
                .with("tls-certificate", issued.certificate().toString())
                .with("tls-key", issued.key().toString());
    }

    /// Completes the handshake on a connected socket.
    Socket secure(Socket plain) throws IOException {
        plain.setTcpNoDelay(true);
        var socket = (SSLSocket) context.getSocketFactory().createSocket(plain, NodePlan.HOST, plain.getPort(), true);
        socket.startHandshake();
        return socket;
    }
}
