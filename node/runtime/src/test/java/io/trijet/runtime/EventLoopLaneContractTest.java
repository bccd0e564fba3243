// SPDX-License-Identifier: Apache-2.0
package io.trijet.runtime;

import io.trijet.environment.Clock;
import io.trijet.environment.Lane;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

final class EventLoopLaneContractTest extends LaneContract {
    private final SystemClock clock = new SystemClock();
    private final CompletableFuture<@Nullable Void> failure = new CompletableFuture<>();
    private final EventLoops loops = new EventLoops(1, clock, CAPACITY, failure::completeExceptionally);

    @AfterEach
    void close() {
        loops.close();
    }

    @Override
    Lane lane() {
        return loops.lane("broker-a");
    }

    @Override
    Lane neighbour() {
        return loops.lane("broker-b");
    }

    @Override
    Clock clock() {
        return clock;
    }

    @Override
    void spend(long nanos) {
        long end = clock.nanos() + nanos;
        while (clock.nanos() - end < 0) Thread.onSpinWait();
    }

    @Override
    void runUntilLast(LastTask first) {
        var over = failure.copy();
        lane().post(() -> first.run(() -> over.complete(null)));
        over.orTimeout(10, TimeUnit.SECONDS).join();
    }
}
