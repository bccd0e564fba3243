// SPDX-License-Identifier: Apache-2.0
package io.trijet.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trijet.api.ApiAccess;
import io.trijet.api.ApiClient;
import io.trijet.api.ApiTls;
import io.trijet.api.TlsFailure;
import io.trijet.config.Configuration;
import io.trijet.config.ServerConfig;
import io.trijet.runtime.FreePort;
import io.trijet.runtime.tls.TestCertificates;
import io.trijet.watchdog.LivenessProbe;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node whose control API speaks https.
final class HttpsNodeTest {
    @TempDir
    private Path directory;

    private final Map<String, String> flags = new LinkedHashMap<>();
    private final List<AutoCloseable> open = new ArrayList<>();

    private void replace(Path with, String name) throws IOException {
        var fresh = directory.resolve(name + ".new");
        Files.copy(with, fresh);
        Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private void configure() throws IOException {
        replace(TestCertificates.NODE.certificate(), "node.pem");
        replace(TestCertificates.NODE.key(), "node-key.pem");
        flags.put("data", directory.resolve("data").toString());
        flags.put("segment-size", "64MiB");
        flags.put("tls-certificate", directory.resolve("node.pem").toString());
        flags.put("tls-key", directory.resolve("node-key.pem").toString());
        flags.put("http-tls", "true");
        for (var key : new String[] {"broker-listen", "member-listen", "namesrv-listen", "http-listen"})
            flags.put(key, "127.0.0.1:" + FreePort.next());
        var arguments = flags.entrySet().stream().map(flag -> "-D" + flag.getKey() + "=" + flag.getValue());
        assertThat(Main.run(Stream.concat(Stream.of("format"), arguments).toArray(String[]::new)))
                .isZero();
    }

    private URI uri(String path) {
        return URI.create("https://" + flags.get("http-listen") + path);
    }

    private Node started() throws Exception {
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        var disk = data.disk();
        open.add(disk);
        var node = Node.open(ServerConfig.of(values, data.identity().clusterId()), disk, _ -> {});
        open.add(node);
        node.serve();
        return node;
    }

    @AfterEach
    void close() throws Exception {
        for (var each : open.reversed()) each.close();
    }

    private int status(Map<String, String> environment) throws Exception {
        var before = SSLContext.getDefault();
        ApiTls.of(environment).orElseThrow().use();
        try (var client = new ApiClient(true, Duration.ofSeconds(20), ApiAccess.of(Optional::empty))) {
            return client.get(uri("/health/live"), Duration.ofSeconds(20)).status();
        } finally {
            SSLContext.setDefault(before);
        }
    }

    @Test
    void http_probes_need_no_certificate_although_broker_clients_do() throws Exception {
        configure();
        flags.put("tls-client-auth", "require");
        flags.put("tls-trust", issuer());
        started();
        assertThat(status(Map.of("TRIJET_TLS_TRUST", issuer()))).isEqualTo(200);
    }

    @Test
    void a_caller_without_a_required_certificate_is_rejected_with_the_remedy() throws Exception {
        configure();
        flags.put("http-tls-client-auth", "require");
        flags.put("tls-trust", issuer());
        started();
        var client = TestCertificates.issue("caller", List.of());
        assertThat(status(Map.of(
                        "TRIJET_TLS_TRUST", issuer(),
                        "TRIJET_TLS_CERTIFICATE", client.certificate().toString(),
                        "TRIJET_TLS_KEY", client.key().toString())))
                .isEqualTo(200);
        assertThatThrownBy(() -> status(Map.of("TRIJET_TLS_TRUST", issuer())))
                .isInstanceOfSatisfying(
                        TlsFailure.class,
                        failure -> assertThat(failure.remedy()).contains("TRIJET_TLS_CERTIFICATE"));
    }

    private static String issuer() {
        return TestCertificates.NODE.trust().orElseThrow().toString();
    }

    /// Each time over a connection of its own.
    private HttpResponse<String> get(String path) throws Exception {
        try (var client =
                HttpClient.newBuilder().sslContext(TestCertificates.client()).build()) {
            return client.send(HttpRequest.newBuilder(uri(path)).build(), BodyHandlers.ofString());
        }
    }

    private X509Certificate shown() throws Exception {
        var session = get("/health/live").sslSession().orElseThrow();
        return (X509Certificate) session.getPeerCertificates()[0];
    }

    @Test
    void a_backup_reaches_an_https_node_from_its_configuration_file() throws Exception {
        configure();
        var lines = flags.entrySet().stream().map(flag -> flag.getKey() + " = " + flag.getValue());
        var file = Files.write(directory.resolve("node.conf"), lines.toList());
        var values = Configuration.load(file, Map.of(), Map.of());
        var data = DataDirectoryCheck.of(values);
        var before = SSLContext.getDefault();
        try (var disk = data.disk();
                var node = Node.open(ServerConfig.of(values, data.identity().clusterId()), disk, _ -> {})) {
            node.serve();
            SSLContext.setDefault(TestCertificates.client());
            var backup = directory.resolve("backup").toString();
            assertThat(Main.run("backup", backup, "-c", file.toString())).isZero();
        } finally {
            SSLContext.setDefault(before);
        }
    }

    @Test
    void the_https_port_serves_verifying_clients_and_reloads_its_certificate() throws Exception {
        configure();
        var values = Configuration.load(null, Map.of(), flags);
        var data = DataDirectoryCheck.of(values);
        var config = ServerConfig.of(values, data.identity().clusterId());
        try (var disk = data.disk();
                var node = Node.open(config, disk, _ -> {});
                var probe = new LivenessProbe()) {
            node.serve();
            Awaitility.await()
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> get("/health/ready").statusCode() == 200);
            assertThat(get("/health/ready").body()).contains("\"warnings\":[]");
            // A node on a busy machine may say once that its event loop is late.
            Awaitility.await("what a watchdog without the node's socket finds")
                    .atMost(Duration.ofSeconds(60))
                    .until(() ->
                            probe.isLive(directory.resolve("elsewhere"), uri("/health/live"), Duration.ofSeconds(20)));

            var before = shown();
            var renewed = TestCertificates.issue("renewed", List.of("127.0.0.1"));
            replace(renewed.key(), "node-key.pem");
            replace(renewed.certificate(), "node.pem");
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> !shown().equals(before));
        }
    }
}
