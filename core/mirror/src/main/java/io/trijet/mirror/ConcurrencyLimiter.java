// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Limits the number of concurrent tasks. The others wait in FIFO order.
final class ConcurrencyLimiter {
    private final ArrayDeque<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int free;
    private boolean isStarting;

    ConcurrencyLimiter(int count) {
        free = count;
    }

    boolean isFree() {
        return free > 0 && waiting.isEmpty();
    }

    <T> CompletableFuture<T> take(Supplier<CompletableFuture<T>> work) {
        var turn = new CompletableFuture<Void>();
        var result = turn.thenCompose(_ -> work.get()).whenComplete((_, _) -> {
            free++;
            startWaiting();
        });
        waiting.add(turn);
        startWaiting();
        return result;
    }

    /// Starts waiting tasks while permits are free. Loops instead of recursing, because a task may complete
    /// immediately.
    private void startWaiting() {
        if (isStarting) return;
        isStarting = true;
        while (free > 0 && !waiting.isEmpty()) {
            free--;
            waiting.remove().complete(null);
        }
        isStarting = false;
    }
}
