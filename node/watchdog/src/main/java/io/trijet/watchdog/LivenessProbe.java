// SPDX-License-Identifier: Apache-2.0
package io.trijet.watchdog;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Probes whether the event loops of nodes on this machine respond: through the socket in the data directory, or over
/// HTTP if there is none. Blocks the calling thread for at most the given time. Thread-safe.
public final class LivenessProbe implements AutoCloseable {
    private final HttpClient client = HttpClient.newBuilder()
            .connectTimeout(Duration.ofMillis(300))
            .sslContext(AcceptAllCertificates.context())
            .build();

    /// Returns whether the node reports in time that it is alive. `live` is the URL of its `/health/live`.
    public boolean isLive(Path data, URI live, Duration within) throws InterruptedException {
        long deadline = System.nanoTime() + within.toNanos();
        var reported = LivenessSocket.probe(data, within);
        return reported.isPresent() ? reported.get() : isLive(live, deadline - System.nanoTime());
    }

    private boolean isLive(URI live, long withinNanos) throws InterruptedException {
        if (withinNanos <= 0) return false;
        var answer = client.sendAsync(HttpRequest.newBuilder(live).build(), BodyHandlers.discarding());
        try {
            return answer.get(withinNanos, TimeUnit.NANOSECONDS).statusCode() == 200;
        } catch (TimeoutException | ExecutionException e) {
            return false;
        } finally {
            answer.cancel(true);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
