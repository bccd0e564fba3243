// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.environment.Lane;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/// Bounds the memory for the message copies that pops hold until their record is safe. Above the bound, further pops
/// are deferred; they resume in order as responses are sent. Owned by the shard's lane.
final class PopMemory {
    /// A group commit of this size is efficient already.
    static final long MAX_BYTES = 8 << 20;

    private final Lane lane;
    private final int maxDeferred;
    private final Consumer<PendingPop> server;
    private final ArrayDeque<PendingPop> deferred = new ArrayDeque<>();
    private long heldBytes;
    private boolean isResuming;

    PopMemory(Lane lane, int maxDeferred, Consumer<PendingPop> server) {
        this.lane = lane;
        this.maxDeferred = maxDeferred;
        this.server = server;
    }

    boolean isFull() {
        return heldBytes >= MAX_BYTES;
    }

    /// False if too many are deferred.
    boolean defer(PendingPop pop) {
        return deferred.size() < maxDeferred && deferred.add(pop);
    }

    void hold(long bytes) {
        heldBytes += bytes;
    }

    /// The record's outcome is known, whatever it is.
    void release(long bytes) {
        heldBytes -= bytes;
        resumeSoon();
    }

    private void resumeSoon() {
        if (isResuming || isFull() || deferred.isEmpty()) return;
        isResuming = true;
        lane.yieldThen(() -> {
            isResuming = false;
            if (!isFull()) server.accept(deferred.remove());
            resumeSoon();
        });
    }
}
