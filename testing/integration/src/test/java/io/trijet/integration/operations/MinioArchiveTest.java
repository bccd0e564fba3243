// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.trijet.harness.cluster.ClusterMode;
import io.trijet.harness.cluster.NodeCommand;
import io.trijet.integration.client.Clients;
import io.trijet.integration.client.Received;
import io.trijet.integration.cluster.ClusterSetup;
import io.trijet.integration.cluster.Programs;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.runtime.certificate.Issuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with its archive in a real S3 server. It reaches nothing else: it knows no other host names, has none of this
/// process's environment, and its lookup of instance metadata is switched off.
@Tag("long")
@Tag("patient")
final class MinioArchiveTest {
    /// Objects of this size are more than the sockets' buffers hold.
    private static final int SEGMENT_MIB = 16;

    private final String topic = Clients.unique("audit");
    private final List<Integer> sentHashes = new ArrayList<>();
    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @Test
    void each_fault_is_reported_with_its_cause_and_archiving_goes_on_after_it() throws Exception {
        var secret = Files.writeString(directory.resolve("secret"), MinioServer.SECRET);
        Files.setPosixFilePermissions(secret, PosixFilePermissions.fromString("rw-------"));
        Issuer.in(directory.resolve("other"));
        var trust = Files.copy(directory.resolve("other").resolve(Issuer.CERTIFICATE), directory.resolve("trust.pem"));
        try (var minio = new MinioServer(directory.resolve("minio"));
                var cluster = node(List.of())
                        .with("archive-endpoint", minio.endpoint("127.0.0.1"))
                        .with("archive-trust", trust.toString())
                        .with("archive-access-key", MinioServer.KEY)
                        .with("archive-secret-file", secret.toString())
                        .start()) {
            minio.awaitReady();
            outgrowLog(cluster);
            awaitWarning(cluster, "certificate is not trusted");

            Files.copy(minio.issuer(), trust, REPLACE_EXISTING);
            cluster.restartAll();
            awaitWarning(cluster, "NoSuchBucket");

            minio.createBucket();
            Files.writeString(secret, "a-wrong-secret");
            cluster.restartAll();
            awaitWarning(cluster, "SignatureDoesNotMatch");

            Files.writeString(secret, MinioServer.SECRET);
            cluster.restartAll();
            assertReadFromArchive(cluster, minio);

            minio.pause();
            outgrowLog(cluster);
            // Without a pooled connection, the upload already hangs in the TLS handshake.
            awaitWarning(cluster, "the upload made no progress for 30 s", "Read timed out");
            minio.resume();
            TestCluster.await("no warning").until(() -> !health(cluster).contains("has been failing uploads"));
            assertThat(cluster.node("n0").lastLogLines(1 << 20)).noneMatch(line -> line.contains(MinioServer.SECRET));
        }
    }

    @Test
    void a_service_account_archives_to_a_virtual_hosted_bucket() throws Exception {
        var token = Files.writeString(directory.resolve("token"), "of-the-pod");
        var sts = mockSts("of-the-pod");
        var variables = List.of(
                "AWS_ROLE_ARN=arn:aws:iam::111122223333:role/archive",
                "AWS_WEB_IDENTITY_TOKEN_FILE=" + token,
                "AWS_ENDPOINT_URL_STS=http://127.0.0.1:" + sts.getAddress().getPort());
        try (var minio = new MinioServer(directory.resolve("minio"));
                var cluster = node(variables)
                        .with("archive-endpoint", minio.endpoint(MinioServer.DOMAIN))
                        .with("archive-addressing", "virtual")
                        .with("archive-trust", minio.issuer().toString())
                        .with("archive-machine-identity", "true")
                        .start()) {
            minio.awaitReady();
            minio.createBucket();
            outgrowLog(cluster);
            assertReadFromArchive(cluster, minio);
        } finally {
            sts.stop(0);
        }
    }

    /// Gives MinIO's key for this token.
    private static HttpServer mockSts(String token) throws IOException {
        var granted = """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey>
                <SessionToken></SessionToken><Expiration>%s</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                """.formatted(
                        MinioServer.KEY, MinioServer.SECRET, Instant.now().plus(Duration.ofHours(1)))
                .getBytes(UTF_8);
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                var form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                exchange.sendResponseHeaders(form.contains("WebIdentityToken=" + token) ? 200 : 403, granted.length);
                exchange.getResponseBody().write(granted);
            }
        });
        server.start();
        return server;
    }

    private ClusterSetup node(List<String> variables) throws IOException {
        var hosts = Files.writeString(
                directory.resolve("hosts"), "127.0.0.1 localhost " + MinioServer.BUCKET + "." + MinioServer.DOMAIN);
        var usual = Programs.node("-Djdk.net.hosts.file=" + hosts, "-Duser.home=" + directory);
        var arguments = new ArrayList<>(List.of("-i", "AWS_EC2_METADATA_DISABLED=true"));
        arguments.addAll(variables);
        arguments.add(usual.java().toString());
        arguments.addAll(usual.jvmArguments());
        return TestCluster.of(ClusterMode.SINGLE, 1)
                .patient()
                .startedBy(new NodeCommand(Path.of("/usr/bin/env"), arguments))
                .with("archive", "s3://" + MinioServer.BUCKET + "/test")
                .with(Map.of("segment-size", SEGMENT_MIB + "MiB", "retention-size", "1MiB", "archive-after", "1KiB"));
    }

    private void outgrowLog(TestCluster cluster) throws Exception {
        try (var clients = new Clients(cluster.namesrv())) {
            if (sentHashes.isEmpty()) clients.createKeptTopic(topic);
            var producer = clients.producer();
            for (int i = 0; i < 8 * SEGMENT_MIB; i++) {
                var body = new byte[1 << 19];
                random.nextBytes(body);
                producer.send(new Message(topic, body));
                sentHashes.add(Arrays.hashCode(body));
            }
        }
    }

    private void assertReadFromArchive(TestCluster cluster, MinioServer minio) throws Exception {
        TestCluster.await("messages that are only in the archive")
                .until(() -> metric(cluster, "trijet_storage_archived_bytes") > 0);
        assertThat(minio.objectCount()).isPositive();
        try (var clients = new Clients(cluster.namesrv())) {
            var received = new Received();
            clients.consume(Clients.unique("auditors"), topic, received.orderly());
            received.await(sentHashes.size());
            assertThat(received.distinct())
                    .extracting(message -> Arrays.hashCode(message.getBody()))
                    .isEqualTo(sentHashes);
        }
        assertThat(metric(cluster, "trijet_storage_archive_bytes_fetched_total"))
                .isPositive();
    }

    private static double metric(TestCluster cluster, String name) throws Exception {
        var metrics = URI.create("http://" + cluster.node("n0").httpAddress() + "/metrics");
        try (var http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(metrics).build(), HttpResponse.BodyHandlers.ofLines())
                    .body()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    private static String health(TestCluster cluster) throws Exception {
        return cluster.get("n0", "/health/ready").toString();
    }

    private static void awaitWarning(TestCluster cluster, String... causes) {
        TestCluster.await(String.join(" or ", causes))
                .untilAsserted(() -> assertThat(health(cluster))
                        .contains("has been failing uploads")
                        .containsAnyOf(causes));
    }
}
