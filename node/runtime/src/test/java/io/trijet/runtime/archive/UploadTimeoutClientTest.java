// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpResponse;

/// With a clock that only the test moves.
final class UploadTimeoutClientTest {
    private static final Duration TIMEOUT = Duration.ofMillis(50);

    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger clockReadCount = new AtomicInteger();

    @Test
    void an_upload_that_is_slow_and_moves_may_take_longer_than_the_timeout() throws Exception {
        assertThat(upload(TIMEOUT.toNanos() - 1).httpResponse().statusCode()).isEqualTo(200);
    }

    @Test
    void an_upload_that_pauses_for_the_timeout_is_aborted() {
        assertThatThrownBy(() -> upload(TIMEOUT.toNanos())).hasMessageContaining("no progress");
    }

    private HttpExecuteResponse upload(long pauseNanos) throws IOException {
        var request = HttpExecuteRequest.builder()
                .request(SdkHttpRequest.builder()
                        .method(SdkHttpMethod.PUT)
                        .uri(URI.create("http://127.0.0.1/audits/1"))
                        .build())
                .contentStreamProvider(ContentStreamProvider.fromUtf8String("three"))
                .build();
        try (var client = new UploadTimeoutClient(new SlowNetwork(pauseNanos), TIMEOUT, this::now)) {
            return client.prepareRequest(request).call();
        }
    }

    private long now() {
        clockReadCount.incrementAndGet();
        return nanos.get();
    }

    /// Takes one byte after each pause, once the time-out has been checked.
    private final class SlowNetwork implements SdkHttpClient {
        private final long pauseNanos;
        private volatile boolean isAborted;

        private SlowNetwork(long pauseNanos) {
            this.pauseNanos = pauseNanos;
        }

        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
            return new ExecutableHttpRequest() {
                @Override
                public HttpExecuteResponse call() throws IOException {
                    var body = request.contentStreamProvider().orElseThrow().newStream();
                    while (body.read(new byte[1]) > 0) pause();
                    return HttpExecuteResponse.builder()
                            .response(SdkHttpResponse.builder().statusCode(200).build())
                            .build();
                }

                @Override
                public void abort() {
                    isAborted = true;
                }
            };
        }

        private void pause() throws IOException {
            nanos.addAndGet(pauseNanos);
            int before = clockReadCount.get();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> clockReadCount.get() >= before + 2);
            if (isAborted) throw new IOException("Socket closed");
        }

        @Override
        public void close() {}
    }
}
