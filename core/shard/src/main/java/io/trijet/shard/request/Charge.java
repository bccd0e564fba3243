// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.MemoryAccount;

/// Memory that a handler holds for one request, such as partial results. It is released when the request ends, and
/// stays zero from then on. Owned by the shard's lane.
public final class Charge {
    private final MemoryAccount account;
    private long bytes;
    private boolean isReleased;

    Charge(MemoryAccount account) {
        this.account = account;
    }

    public long bytes() {
        return bytes;
    }

    /// Sets the size, even beyond the budget. A handler that can reject its request asks the account for room first.
    public void set(long newBytes) {
        if (isReleased) return;
        account.reserve(newBytes - bytes);
        bytes = newBytes;
    }

    void release() {
        set(0);
        isReleased = true;
    }
}
