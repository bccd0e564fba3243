// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import io.trijet.harness.cluster.ShortProcess;
import io.trijet.integration.cluster.CondaPrograms;
import io.trijet.integration.cluster.TestCluster;
import io.trijet.runtime.certificate.Issuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A real MinIO on loopback, with a certificate of a private issuer.
final class MinioServer implements AutoCloseable {
    static final String KEY = "trijet";
    static final String SECRET = "not-in-any-log";
    /// It takes virtual-hosted requests for hosts below this name.
    static final String DOMAIN = "storage.test";
    static final String BUCKET = "audits";

    private static final CondaPrograms MINIO = new CondaPrograms("MinIO", List.of("minio-server=2025.01.20.14.49.07"));

    private final Path directory;
    private final int port;
    private final Process process;

    MinioServer(Path directory) throws Exception {
        var program = MINIO.directory().resolve("minio");
        this.directory = directory;
        var issued = Issuer.in(directory.resolve("issuer")).issue("minio", List.of(BUCKET + "." + DOMAIN), 30);
        var certificates = Files.createDirectories(directory.resolve("certificates"));
        Files.copy(issued.certificate(), certificates.resolve("public.crt"));
        Files.copy(issued.key(), certificates.resolve("private.key"));
        port = TestCluster.freeBlock();
        var builder = new ProcessBuilder(
                program.toString(),
                "server",
                Files.createDirectories(directory.resolve("objects")).toString(),
                "--address=127.0.0.1:" + port,
                "--certs-dir=" + certificates);
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "HOME",
                        directory.toString(),
                        "MINIO_ROOT_USER",
                        KEY,
                        "MINIO_ROOT_PASSWORD",
                        SECRET,
                        "MINIO_DOMAIN",
                        DOMAIN,
                        "MINIO_UPDATE",
                        "off",
                        "MINIO_BROWSER",
                        "off"));
        process = builder.redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    void awaitReady() {
        TestCluster.await("MinIO").until(() -> {
            var said = Files.readString(directory.resolve("log"));
            if (!process.isAlive()) throw new AssertionError("MinIO has ended: " + said);
            return said.contains("API: ");
        });
    }

    String endpoint(String host) {
        return "https://" + host + ":" + port;
    }

    Path issuer() {
        return directory.resolve("issuer").resolve(Issuer.CERTIFICATE);
    }

    /// With one drive a bucket is a directory.
    void createBucket() throws IOException {
        Files.createDirectory(directory.resolve("objects").resolve(BUCKET));
    }

    long objectCount() throws IOException {
        try (var files = Files.walk(directory.resolve("objects").resolve(BUCKET))) {
            return files.filter(file -> file.endsWith("xl.meta")).count();
        }
    }

    /// Its sockets stay open, and nothing reads them.
    void pause() throws IOException, InterruptedException {
        ShortProcess.require("sh", "-c", "kill -STOP " + process.pid());
    }

    void resume() throws IOException, InterruptedException {
        ShortProcess.require("sh", "-c", "kill -CONT " + process.pid());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
