// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Loops and branches over asynchronous work. Loops neither grow the stack nor retain earlier iterations.
final class Steps {
    /// The maximum number of attempts, which together outlast a leader election.
    private static final int MAX_ATTEMPTS = 10;
    private static final long RETRY_BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

    private Steps() {}

    static CompletableFuture<Void> done() {
        return completedFuture(null);
    }

    /// Repeats `step` until it returns a result or fails.
    static <T> CompletableFuture<T> until(Supplier<CompletableFuture<Optional<T>>> step) {
        var result = new CompletableFuture<T>();
        loop(step, result);
        return result;
    }

    private static <T> void loop(Supplier<CompletableFuture<Optional<T>>> step, CompletableFuture<T> result) {
        while (!result.isDone()) {
            var taken = done().thenCompose(_ -> step.get())
                    .handle((found, failure) -> failure != null
                            ? result.completeExceptionally(failure)
                            : found.isPresent() && result.complete(found.get()));
            if (!taken.isDone()) {
                var _ = taken.thenRun(() -> loop(step, result));
                return;
            }
        }
    }

    /// Repeats `step` while `holds` is true, or until it fails.
    static CompletableFuture<Void> repeatWhile(BooleanSupplier holds, Supplier<CompletableFuture<?>> step) {
        return Steps.<Boolean>until(() -> holds.getAsBoolean()
                        ? step.get().thenApply(_ -> Optional.empty())
                        : completedFuture(Optional.of(true)))
                .thenAccept(_ -> {});
    }

    /// Runs `work` for all items concurrently. Completes when all have completed, and fails if one has failed.
    static <T, R> CompletableFuture<List<R>> all(Collection<T> items, Function<T, CompletableFuture<R>> work) {
        var begun = items.stream().map(work).toList();
        return CompletableFuture.allOf(begun.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> begun.stream().map(CompletableFuture::join).toList());
    }

    /// Runs `work` for the items sequentially, and stops at the first failure.
    static <T> CompletableFuture<Void> inTurn(List<T> items, Function<T, CompletableFuture<?>> work) {
        var left = items.iterator();
        return repeatWhile(left::hasNext, () -> work.apply(left.next()));
    }

    /// Runs `work`, and retries it a few times after a `SiteException` other than a missing permission.
    static <T> CompletableFuture<T> withRetries(MirrorTimer timer, Supplier<CompletableFuture<T>> work) {
        return withRetries(MAX_ATTEMPTS, timer, work);
    }

    private static <T> CompletableFuture<T> withRetries(
            int tries, MirrorTimer timer, Supplier<CompletableFuture<T>> work) {
        return orElse(work.get(), failure -> {
            if (tries == 1 || failure.kind() == SiteException.Kind.FORBIDDEN) throw failure;
            return timer.after(RETRY_BACKOFF_NANOS).thenCompose(_ -> withRetries(tries - 1, timer, work));
        });
    }

    /// Returns the result of `work`, or continues with `instead` if it fails with a `SiteException`.
    static <T> CompletableFuture<T> orElse(
            CompletableFuture<T> work, Function<SiteException, CompletableFuture<T>> instead) {
        return work.exceptionallyCompose(failure -> {
            var cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause instanceof SiteException known
                    ? instead.apply(known)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    /// Returns the result of `work`, or `result` if it fails with the given kind of `SiteException`.
    static <T> CompletableFuture<T> orIf(CompletableFuture<T> work, SiteException.Kind kind, T result) {
        return orElse(
                work,
                failure -> failure.kind() == kind ? completedFuture(result) : CompletableFuture.failedFuture(failure));
    }
}
