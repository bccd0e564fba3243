// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryShare;
import java.util.function.Supplier;

/// Counts messages in the share `REQUESTS` while a caller receives them, which can take minutes.
///
/// None is rejected: it is on the heap already, `LargeAnswers` bounds their number, and a backup does not retry.
/// Thread-safe.
final class HeldResponses {
    private final Supplier<MemoryBudget> budget;

    HeldResponses(Supplier<MemoryBudget> budget) {
        this.budget = budget;
    }

    void send(long heapBytes, Runnable sending) {
        var memory = budget.get().open(MemoryShare.REQUESTS);
        memory.set(heapBytes);
        try {
            sending.run();
        } finally {
            memory.set(0);
        }
    }
}
