// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.overload;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// One connection's part of an `InFlightLimit`. While the window is closed, its next requests wait.
///
/// An empty window is always open, so a client that awaits each response never waits here, and a closed one has a
/// request whose end reopens it. Thread-safe.
public final class ClientWindow {
    private final InFlightLimit limit;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicReference<@Nullable Runnable> waiter = new AtomicReference<>();

    ClientWindow(InFlightLimit limit) {
        this.limit = limit;
    }

    public boolean isOpen() {
        int held = count.get();
        return held == 0 || limit.admits(held, bytes.get());
    }

    public boolean isEmpty() {
        return count.get() == 0;
    }

    /// Runs `resume` once, as soon as the connection may start another request. The callback may run on any thread,
    /// even during this call, so it should only schedule a task.
    public void whenOpen(Runnable resume) {
        waiter.set(resume);
        wake();
    }

    public void began(long size) {
        count.incrementAndGet();
        bytes.addAndGet(size);
        limit.began(size);
    }

    public void ended(long size) {
        limit.ended(size);
        bytes.addAndGet(-size);
        count.decrementAndGet();
        wake();
    }

    private void wake() {
        if (waiter.get() == null || !isOpen()) return;
        var resume = waiter.getAndSet(null);
        if (resume != null) resume.run();
    }
}
