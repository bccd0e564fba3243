// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// Counts messages in the share `REQUESTS` while a caller receives them, which can take minutes.
///
/// One at a time is always sent, so that an operator can inspect and back up an overloaded node. Thread-safe.
final class HeldResponses {
    private final Supplier<MemoryBudget> budget;
    private final AtomicInteger count = new AtomicInteger();

    HeldResponses(Supplier<MemoryBudget> budget) {
        this.budget = budget;
    }

    void send(long heapBytes, Runnable sending) {
        var memory = budget.get().open(MemoryShare.REQUESTS);
        try {
            if (count.getAndIncrement() > 0 && !memory.hasRoom(heapBytes))
                throw new Problem(429, "Busy", memory.reject(), "try again in a moment");
            memory.set(heapBytes);
            sending.run();
        } finally {
            memory.set(0);
            count.decrementAndGet();
        }
    }
}
