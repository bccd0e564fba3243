// SPDX-License-Identifier: Apache-2.0
package io.trijet.environment;

import java.util.concurrent.atomic.AtomicLong;

/// The bytes that a `MemoryHolder` keeps in its share of the `MemoryBudget`.
///
/// Thread-safe. A component that ends before its process calls `set(0)`.
public final class MemoryAccount {
    private final MemoryBudget budget;
    private final MemoryShare share;
    private final long minimumBytes;
    private final boolean isStrict;
    private final AtomicLong held = new AtomicLong();

    MemoryAccount(MemoryBudget budget, MemoryHolder holder, long minimumBytes) {
        this.budget = budget;
        this.minimumBytes = minimumBytes;
        share = holder.share;
        isStrict = holder.minimum.isStrict();
    }

    /// Returns whether the holder may keep `bytes` more: within its minimum, or because its share has room.
    public boolean admits(long bytes) {
        return admits(bytes, 0);
    }

    /// Like `admits(bytes)`, but beyond the minimum `spareBytes` of the share must stay free for others.
    public boolean admits(long bytes, long spareBytes) {
        boolean isWithinMinimum = isStrict ? heldBytes() + bytes <= minimumBytes : heldBytes() < minimumBytes;
        return isWithinMinimum || hasRoom(bytes + spareBytes);
    }

    /// Returns the holder's minimum, for callers that derive a capacity from it.
    public long minimumBytes() {
        return minimumBytes;
    }

    /// Returns the unused bytes of the share. The result is negative while the share is overdrawn.
    public long freeBytes() {
        return budget.limitBytes(share) - budget.usedBytes(share);
    }

    /// Returns whether this account's category of the memory budget, which other accounts may also use, has room
    /// for `bytes` more. This ignores the holder's minimum.
    public boolean hasRoom(long bytes) {
        return budget.hasRoom(share, bytes);
    }

    /// Adds `bytes` to the account, even beyond the limit. Callers that can reject their work check `admits`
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
