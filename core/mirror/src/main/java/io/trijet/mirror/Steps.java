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
    /// With these an election is waited for.
    private static final int TRIES = 10;
    private static final long BETWEEN_TRIES_NANOS = Duration.ofSeconds(1).toNanos();

    private Steps() {}

    static CompletableFuture<Void> done() {
        return completedFuture(null);
    }

    /// Takes `step` again and again, until it has a result or fails.
    static <T> CompletableFuture<T> until(Supplier<CompletableFuture<Optional<T>>> step) {
        var result = new CompletableFuture<T>();
        goOn(step, result);
        return result;
    }

    private static <T> void goOn(Supplier<CompletableFuture<Optional<T>>> step, CompletableFuture<T> result) {
        while (!result.isDone()) {
            var taken = done().thenCompose(_ -> step.get())
                    .handle((found, failure) -> failure != null
                            ? result.completeExceptionally(failure)
                            : found.isPresent() && result.complete(found.get()));
            if (!taken.isDone()) {
                var _ = taken.thenRun(() -> goOn(step, result));
                return;
            }
        }
    }

    /// Takes `step` as long as `holds`, or until it fails.
    static CompletableFuture<Void> during(BooleanSupplier holds, Supplier<CompletableFuture<?>> step) {
        return Steps.<Boolean>until(() -> holds.getAsBoolean()
                        ? step.get().thenApply(_ -> Optional.empty())
                        : completedFuture(Optional.of(true)))
                .thenAccept(_ -> {});
    }

    /// All at once. It ends when all have, and fails if one has.
    static <T, R> CompletableFuture<List<R>> all(Collection<T> items, Function<T, CompletableFuture<R>> work) {
        var begun = items.stream().map(work).toList();
        return CompletableFuture.allOf(begun.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> begun.stream().map(CompletableFuture::join).toList());
    }

    /// One after the other, until one fails.
    static <T> CompletableFuture<Void> inTurn(List<T> items, Function<T, CompletableFuture<?>> work) {
        var left = items.iterator();
        return during(left::hasNext, () -> work.apply(left.next()));
    }

    /// Repeats `work` a few times after a `SiteException`, unless it lacks permission.
    static <T> CompletableFuture<T> patiently(MirrorTimer timer, Supplier<CompletableFuture<T>> work) {
        return patiently(TRIES, timer, work);
    }

    private static <T> CompletableFuture<T> patiently(
            int tries, MirrorTimer timer, Supplier<CompletableFuture<T>> work) {
        return orElse(work.get(), failure -> {
            if (tries == 1 || failure.kind() == SiteException.Kind.FORBIDDEN) throw failure;
            return timer.after(BETWEEN_TRIES_NANOS).thenCompose(_ -> patiently(tries - 1, timer, work));
        });
    }

    /// Goes on with `instead` after a `SiteException`.
    static <T> CompletableFuture<T> orElse(
            CompletableFuture<T> work, Function<SiteException, CompletableFuture<T>> instead) {
        return work.exceptionallyCompose(failure -> {
            var cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return cause instanceof SiteException known
                    ? instead.apply(known)
                    : CompletableFuture.failedFuture(failure);
        });
    }

    /// Takes one kind of failure for this result.
    static <T> CompletableFuture<T> orIf(CompletableFuture<T> work, SiteException.Kind kind, T result) {
        return orElse(
                work,
                failure -> failure.kind() == kind ? completedFuture(result) : CompletableFuture.failedFuture(failure));
    }
}
