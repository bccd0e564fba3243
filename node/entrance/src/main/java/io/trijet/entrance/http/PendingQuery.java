// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.environment.QueryCaller;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Carries the result of a query from a lane to the virtual thread of its HTTP request.
final class PendingQuery<T> implements QueryCaller<T> {
    private final CompletableFuture<T> result = new CompletableFuture<>();

    @Override
    public void accept(T value) {
        result.complete(value);
    }

    @Override
    public void failed() {
        result.completeExceptionally(Problem.failedQuery());
    }

    /// Waits for the result, and returns empty on a timeout. Throws a `Problem` if the query failed.
    Optional<T> await(Duration timeout) {
        try {
            return Optional.of(result.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException _) {
            throw Problem.failedQuery();
        }
    }
}
