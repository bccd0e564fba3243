// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime.archive;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;

/// An HTTP client that aborts uploads which make no progress.
///
/// A socket has a read timeout but no write timeout, so a hung storage would block the uploading thread. A slow upload
/// continues as long as it makes progress. An aborted upload is not retried here: the caller reports it first.
final class UploadTimeoutClient implements SdkHttpClient {
    private static final int CHECKS_PER_TIMEOUT = 10;

    private final SdkHttpClient client;
    private final Duration timeout;
    private final LongSupplier nanos;
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
            1, Thread.ofPlatform().daemon().name("archive-timeout").factory());

    UploadTimeoutClient(SdkHttpClient client, Duration timeout, LongSupplier nanos) {
        this.client = client;
        this.timeout = timeout;
        this.nanos = nanos;
        timer.setRemoveOnCancelPolicy(true);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        var body = request.contentStreamProvider();
        if (request.httpRequest().method() != SdkHttpMethod.PUT || body.isEmpty())
            return client.prepareRequest(request);
        return new Upload(request, body.get());
    }

    @Override
    public String clientName() {
        return client.clientName();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        client.close();
    }

    /// An upload with a progress check. The uploading thread writes `progressNanos`, and the timer thread writes
    /// `isStalled`.
    private final class Upload implements ExecutableHttpRequest {
        private final ExecutableHttpRequest request;
        private volatile long progressNanos = nanos.getAsLong();
        private volatile boolean isStalled;

        private Upload(HttpExecuteRequest original, ContentStreamProvider body) {
            request = client.prepareRequest(HttpExecuteRequest.builder()
                    .request(original.httpRequest())
                    .contentStreamProvider(() -> watched(body.newStream()))
                    .build());
        }

        /// Wraps the body to record each read as progress: the HTTP client reads more only after the socket has
        /// accepted the previous bytes.
        private InputStream watched(InputStream body) {
            return new FilterInputStream(body) {
                @Override
                public int read(byte[] target, int offset, int length) throws IOException {
                    int read = super.read(target, offset, length);
                    progressNanos = nanos.getAsLong();
                    return read;
                }
            };
        }

        @Override
        public HttpExecuteResponse call() throws IOException {
            long period = timeout.toNanos() / CHECKS_PER_TIMEOUT;
            var checks = timer.scheduleWithFixedDelay(this::check, period, period, TimeUnit.NANOSECONDS);
            try {
                return request.call();
            } catch (IOException e) {
                if (!isStalled) throw e;
                throw NonRetryableException.create("the upload made no progress for " + timeout.toSeconds() + " s");
            } finally {
                checks.cancel(false);
            }
        }

        private void check() {
            if (nanos.getAsLong() - progressNanos < timeout.toNanos()) return;
            isStalled = true;
            abort();
        }

        @Override
        public void abort() {
            request.abort();
        }
    }
}
