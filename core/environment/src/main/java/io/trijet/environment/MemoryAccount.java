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

    /// Returns whether this account's category of the memory budget, which other accounts may also use, has room
    /// for `bytes` more.
    public boolean hasRoom(long bytes) {
        return budget.hasRoom(share, bytes);
    }

    /// Adds `bytes` to the account, even beyond the limit. Callers that can reject their work check `hasRoom`
    /// first.
    public void reserve(long bytes) {
        held.addAndGet(bytes);
        budget.add(share, bytes);
    }

    public void release(long bytes) {
        reserve(-bytes);
    }

    /// Sets the account's total, for components that track their own size.
    public void set(long bytes) {
        budget.add(share, bytes - held.getAndSet(bytes));
    }

    public long heldBytes() {
        return held.get();
    }

    /// Counts a rejection for lack of memory in this account's budget category, and returns the error message for
    /// the client.
    public String reject() {
        return budget.reject(share);
    }
}
