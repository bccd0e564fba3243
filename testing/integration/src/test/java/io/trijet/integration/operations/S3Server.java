// SPDX-License-Identifier: Apache-2.0
package io.trijet.integration.operations;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.gaul.s3proxy.S3Proxy;
import org.gaul.s3proxy.auth.AuthenticationType;
import org.gaul.s3proxy.blobstore.BlobStore;
import org.gaul.s3proxy.nio2blob.TransientNio2BlobStore;
import org.jspecify.annotations.Nullable;

/// A storage that speaks S3, on this machine and in memory, with one bucket.
final class S3Server implements AutoCloseable {
    private static final String BUCKET = "audits";
    private static final String KEY = "trijet";
    static final String SECRET = "not-in-any-log";

    private final BlobStore store = new TransientNio2BlobStore();
    private URI endpoint = URI.create("http://127.0.0.1:0");
    private @Nullable S3Proxy server;

    S3Server() throws Exception {
        store.createContainer(BUCKET);
        start();
    }

    /// At the same port as before.
    void start() throws Exception {
        S3Proxy begun = S3Proxy.builder()
                .blobStore(store)
                .endpoint(endpoint)
                .awsAuthentication(AuthenticationType.AWS_V4, KEY, SECRET)
                .build();
        begun.start();
        Awaitility.await("the S3 server")
                .atMost(Duration.ofSeconds(60))
                .until(() -> begun.getState().equals("STARTED"));
        endpoint = URI.create("http://127.0.0.1:" + begun.getPort());
        server = begun;
    }

    /// What it has stays.
    void stop() throws Exception {
        S3Proxy running = server;
        server = null;
        if (running != null) running.stop();
    }

    int objects() {
        return store.list(BUCKET).contents().size();
    }

    /// Keys of nodes whose archive it is. `secretFile` has the secret.
    Map<String, String> settings(Path secretFile) {
        Map<String, String> settings = new HashMap<>();
        settings.put("archive", "s3://" + BUCKET + "/test");
        settings.put("archive-endpoint", endpoint.toString());
        settings.put("archive-access-key", KEY);
        settings.put("archive-secret-file", secretFile.toString());
        return settings;
    }

    @Override
    public void close() {
        try {
            stop();
        } catch (Exception e) {
            throw new IllegalStateException("the S3 server does not stop", e);
        }
    }
}
