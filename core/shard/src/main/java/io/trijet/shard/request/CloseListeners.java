// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Lane;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The close listeners of a connection that is not a socket. Thread-safe.
public final class CloseListeners {
    private record Closing(Lane lane, Runnable task) {}

    private final ConcurrentLinkedQueue<Closing> waiting = new ConcurrentLinkedQueue<>();
    private volatile boolean ended;

    public void add(Lane lane, Runnable task) {
        waiting.add(new Closing(lane, task));
        if (ended) end();
    }

    public boolean hasEnded() {
        return ended;
    }

    /// Notifies each listener once that the connection has ended.
    public void end() {
        ended = true;
        for (var next = waiting.poll(); next != null; next = waiting.poll()) next.lane.post(next.task);
    }
}
