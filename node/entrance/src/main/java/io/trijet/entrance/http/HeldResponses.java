// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.http;

import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import java.util.function.Supplier;

/// Charges responses that contain messages to the memory share `REQUESTS` while they are being sent, which can take
/// minutes.
///
/// No response is rejected: it is already on the heap, `LargeAnswers` bounds the number of responses, and a backup does
/// not retry. Thread-safe.
final class HeldResponses {
    private final Supplier<MemoryBudget> budget;

    HeldResponses(Supplier<MemoryBudget> budget) {
        this.budget = budget;
    }

    void send(long heapBytes, Runnable sending) {
        var memory = budget.get().open(MemoryHolder.HTTP_RESPONSES);
        memory.set(heapBytes);
        try {
            sending.run();
        } finally {
            memory.set(0);
        }
    }
}
