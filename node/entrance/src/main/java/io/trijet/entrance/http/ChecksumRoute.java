// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerResponse;
import io.trijet.api.answer.LogAnswers.RangeChecksum;
import io.trijet.broker.log.ChecksumCaller;
import io.trijet.broker.log.LogChecksum;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Serves `GET /v1/log/checksum`, which may take minutes for a long range.
///
/// Meanwhile it sends an empty line every second, which JSON allows before a document. This detects a caller that has
/// disconnected, and the computation is then cancelled.
final class ChecksumRoute {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Log log;
    private final BooleanSupplier isAlive;
    private final Function<Object, byte[]> json;
    private final Duration interval;

    /// Computes the checksum of a log range and passes the result to `caller`, without a timeout.
    interface Log {
        void checksum(String shard, long from, long to, ChecksumCaller caller);
    }

    /// Creates the route. `isAlive` reports whether the node is making progress, and `json` encodes a response.
    /// While a checksum is being computed, an empty line is sent every `interval` as a keep-alive.
    ChecksumRoute(Log log, BooleanSupplier isAlive, Function<Object, byte[]> json, Duration interval) {
        this.log = log;
        this.isAlive = isAlive;
        this.json = json;
        this.interval = interval;
    }

    void answer(ServerResponse response, String shard, long from, long to) {
        try (var caller = new Caller()) {
            log.checksum(shard, from, to, caller);
            var soon = caller.within(interval);
            response.header(HeaderNames.CONTENT_TYPE, "application/json");
            if (soon.isPresent()) response.send(json.apply(page(shard, soon.get())));
            else respondWithKeepAlive(response, shard, caller);
        }
    }

    /// Sends empty lines until the checksum is ready, and then the result. The stream is closed only after a
    /// complete response, so an exception aborts the connection.
    private void respondWithKeepAlive(ServerResponse response, String shard, Caller caller) {
        try {
            var body = response.outputStream();
            var found = Optional.<LogChecksum>empty();
            while (found.isEmpty()) {
                if (!isAlive.getAsBoolean()) throw new IOException("the checksum computation is making no progress");
                body.write("\n".getBytes(StandardCharsets.US_ASCII));
                body.flush();
                found = caller.within(interval);
            }
            body.write(json.apply(page(shard, found.get())));
            body.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static RangeChecksum page(String shard, LogChecksum sum) {
        return new RangeChecksum(shard, sum.from(), sum.to(), sum.to() - sum.from(), String.format("%08x", sum.crc()));
    }

    /// Receives the checksum, for which the HTTP request's thread waits.
    private static final class Caller implements ChecksumCaller, AutoCloseable {
        private final CompletableFuture<LogChecksum> answer = new CompletableFuture<>();
        private volatile boolean isGone;

        Optional<LogChecksum> within(Duration timeout) {
            try {
                return Optional.of(answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException _) {
                return Optional.empty();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Problem.notReady();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Problem rejected) throw rejected;
                throw new IllegalStateException("only a Problem can complete this future exceptionally", e);
            }
        }

        @Override
        public boolean isGone() {
            return isGone;
        }

        @Override
        public void done(LogChecksum checksum) {
            answer.complete(checksum);
        }

        @Override
        public void rejected(String why) {
            answer.completeExceptionally(new Problem(
                    409, "One at a time", why, "wait for it to finish, or request the same range to share its result"));
        }

        @Override
        public void failed() {
            answer.completeExceptionally(Problem.failedQuery());
        }

        @Override
        public void close() {
            isGone = true;
        }
    }
}
