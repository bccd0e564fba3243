// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.trijet.api.remoting.CallerIdentity;
import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.runtime.certificate.Issuer;
import io.trijet.runtime.tls.CertificateFiles;
import io.trijet.runtime.tls.TestCertificates;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which clients the ports of both protocols serve on a node with `tls-client-auth = require`.
final class ClientCertificatesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte[] REMOTING = RemotingClient.request(
            RequestCode.GET_BROKER_CLUSTER_INFO, 1, Fields.NONE, Response.NO_BODY, CallerIdentity.ANONYMOUS);
    /// The preface of HTTP/2, and empty settings.
    private static final byte[] GRPC =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    Path directory;

    private GrpcNode start(Map<String, String> changes) throws Exception {
        var settings = new HashMap<>(Map.of("tls", "enforcing", "tls-client-auth", "require"));
        settings.put("tls-certificate", TestCertificates.NODE.certificate().toString());
        settings.put("tls-key", TestCertificates.NODE.key().toString());
        settings.put("tls-trust", Files.copy(TestCertificates.ISSUER, trusted()).toString());
        settings.putAll(changes);
        return GrpcNode.start(directory, settings);
    }

    private Path trusted() {
        return directory.resolve("trusted.pem");
    }

    /// What the port responds, up to a number of bytes or until it closes the connection.
    private static String response(SocketFactory client, Address port, byte[] request, int maxBytes)
            throws IOException {
        try (var socket = client.createSocket(port.host(), port.port())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            socket.getOutputStream().write(request);
            return new String(socket.getInputStream().readNBytes(maxBytes), StandardCharsets.ISO_8859_1);
        } catch (SSLException | SocketException _) {
            return "";
        }
    }

    private static List<String> served(GrpcNode node, SocketFactory client) throws IOException {
        var protocols = new ArrayList<String>();
        if (!response(client, node.brokerAddress(), REMOTING, 1).isEmpty()) protocols.add("remoting");
        if (!response(client, node.grpcAddress(), GRPC, 1).isEmpty()) protocols.add("gRPC");
        return protocols;
    }

    private static void awaitServed(GrpcNode node, SocketFactory client) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(served(node, client)).containsExactly("remoting", "gRPC"));
    }

    private static SocketFactory known() throws Exception {
        return TestCertificates.clientWithCertificate().getSocketFactory();
    }

    private static SocketFactory anonymous() throws Exception {
        return TestCertificates.client().getSocketFactory();
    }

    @Test
    void no_port_serves_a_client_without_a_certificate() throws Exception {
        try (var node = start(Map.of())) {
            awaitServed(node, known());

            assertThat(served(node, anonymous())).isEmpty();
            assertThat(served(node, SocketFactory.getDefault())).isEmpty();
        }
    }

    /// The first client keeps its TLS sessions, and must not be able to resume them.
    @Test
    @Tag("long")
    void a_changed_trust_file_replaces_the_trusted_issuers_without_a_restart() throws Exception {
        var otherIssuer = directory.resolve("other");
        var issued = Issuer.in(otherIssuer).issue("other", List.of("localhost"), 1);
        var files = new CertificateFiles(
                issued.certificate(), issued.key(), Optional.empty(), Optional.of(TestCertificates.ISSUER));
        var first = known();
        var second = TestCertificates.clientShowing(files).getSocketFactory();
        try (var node = start(Map.of())) {
            awaitServed(node, first);
            assertThat(served(node, second)).isEmpty();

            Files.move(otherIssuer.resolve(Issuer.CERTIFICATE), trusted(), StandardCopyOption.ATOMIC_MOVE);

            awaitServed(node, second);
            assertThat(served(node, first)).isEmpty();
            assertThat(served(node, anonymous())).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void permissive_ports_accept_plaintext_but_no_tls_without_a_certificate() throws Exception {
        try (var node = start(Map.of("tls", "permissive"))) {
            awaitServed(node, SocketFactory.getDefault());

            assertThat(served(node, anonymous())).isEmpty();
        }
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"none", "optional"})
    void the_grpc_exemption_from_client_certificates_admits_only_grpc_over_tls(String clientAuth) throws Exception {
        try (var node = start(Map.of("grpc-tls-client-auth", clientAuth))) {
            awaitServed(node, known());

            assertThat(served(node, anonymous())).containsExactly("gRPC");
            assertThat(served(node, SocketFactory.getDefault())).isEmpty();
            assertThat(response(anonymous(), node.brokerAddress(), GRPC, 1)).isEmpty();
            assertThat(response(anonymous(), node.grpcAddress(), REMOTING, 4096))
                    .contains("preface")
                    .doesNotContain("broker-a");
        }
    }

    @Test
    @Tag("long")
    void without_a_configured_certificate_the_grpc_port_shows_one_that_names_the_load_balancer() throws Exception {
        var trusting = SSLContext.getInstance("TLS");
        trusting.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try (var node = GrpcNode.start(directory, Map.of("public-host", "127.0.0.10"));
                var socket = (SSLSocket) trusting.getSocketFactory()
                        .createSocket(
                                node.grpcAddress().host(), node.grpcAddress().port())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            var shown = (X509Certificate) socket.getSession().getPeerCertificates()[0];

            assertThat(shown.getSubjectAlternativeNames())
                    .map(name -> String.valueOf(name.get(1)))
                    .contains("127.0.0.10", "127.0.0.1");
        }
    }
}
