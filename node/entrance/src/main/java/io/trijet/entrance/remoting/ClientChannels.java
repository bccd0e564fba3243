// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.remoting;

import io.netty.channel.EventLoop;
import io.trijet.environment.Clock;
import io.trijet.runtime.buffer.Heaviest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.concurrent.TimeUnit;

/// The client connections of one event loop, with their total memory.
///
/// Owned by the loop. Checks each connection once per second for being idle, slow or stalled, instead of a
/// timer for each.
final class ClientChannels {
    private static final long CHECK_INTERVAL_MILLIS = 1_000;

    private final EventLoop loop;
    private final FairScheduler turns;
    private final Clock clock;
    private final LinkedHashSet<ClientChannel> open = new LinkedHashSet<>();
    private long unfinishedBytes;
    private long queuedBytes;
    /// An upper bound on the memory of all queued responses; recomputed exactly when it exceeds the limit.
    private long copiedBytes;
    private boolean isCheckScheduled;

    ClientChannels(EventLoop loop, FairScheduler turns, Clock clock) {
        this.loop = loop;
        this.turns = turns;
        this.clock = clock;
    }

    FairScheduler turns() {
        return turns;
    }

    void opened(ClientChannel client) {
        open.add(client);
        if (isCheckScheduled) return;
        isCheckScheduled = true;
        var _ = loop.scheduleWithFixedDelay(
                this::checkTimeouts, CHECK_INTERVAL_MILLIS, CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    void closed(ClientChannel client) {
        open.remove(client);
    }

    /// Closes every connection after writing the bytes already queued for it.
    void shutOut() {
        for (var client : new ArrayList<>(open)) client.shutOut();
    }

    /// Adjusts the total size of incomplete frames; `bytes` is negative when a frame ends.
    void unfinished(long bytes) {
        unfinishedBytes += bytes;
        assert unfinishedBytes >= 0 : "unfinished frames hold " + unfinishedBytes + " bytes";
    }

    /// If the incomplete frames exceed the limit, closes the connections that hold most.
    void rejectHeaviest(long limitBytes) {
        Heaviest.of(open, client -> client.isClosing() ? 0 : client.unfinishedBytes(), unfinishedBytes, limitBytes)
                .forEach(ClientChannel::rejectAsHeaviest);
    }

    long unfinishedBytes() {
        return unfinishedBytes;
    }

    /// Adjusts the total of queued response bytes; `bytes` may be negative.
    void queued(long bytes) {
        queuedBytes += bytes;
        assert queuedBytes >= 0 : queuedBytes + " bytes are queued for clients";
    }

    long queuedBytes() {
        return queuedBytes;
    }

    /// Called before a response is copied into a client's queue. If all queued copies exceed `maxBytes`, closes the
    /// connections that hold the most.
    void copying(long bytes, long maxBytes) {
        if (copiedBytes > maxBytes)
            copiedBytes = open.stream().mapToLong(ClientChannel::copiedBytes).sum();
        Heaviest.of(open, ClientChannel::copiedBytes, copiedBytes, maxBytes).forEach(ClientChannel::overflow);
        copiedBytes += bytes;
    }

    long now() {
        return clock.nanos();
    }

    private void checkTimeouts() {
        long now = clock.nanos();
        for (var client : new ArrayList<>(open)) client.checkTimeouts(now);
    }
}
