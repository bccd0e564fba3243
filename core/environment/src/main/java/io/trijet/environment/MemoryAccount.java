// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.concurrent.atomic.AtomicLong;

/// The bytes that one component holds in one share of the `MemoryBudget`.
///
/// Thread-safe. A component that ends before its process calls `set(0)`.
public final class MemoryAccount {
    private final MemoryBudget budget;
    private final MemoryShare share;
    private final AtomicLong held = new AtomicLong();

    MemoryAccount(MemoryBudget budget, MemoryShare share) {
        this.budget = budget;
        this.share = share;
    }

    /// True if the share, with all its accounts, can hold so many more bytes.
    public boolean hasRoom(long bytes) {
        return budget.hasRoom(share, bytes);
    }

    /// Counts the bytes, also beyond the limit: callers that can reject their work ask `hasRoom` first.
    public void reserve(long bytes) {
        held.addAndGet(bytes);
        budget.add(share, bytes);
    }

    public void release(long bytes) {
        reserve(-bytes);
    }

    /// For a component that knows its total.
    public void set(long bytes) {
        budget.add(share, bytes - held.getAndSet(bytes));
    }

    public long heldBytes() {
        return held.get();
    }

    /// See `MemoryBudget.reject`.
    public String reject() {
        return budget.reject(share);
    }
}
