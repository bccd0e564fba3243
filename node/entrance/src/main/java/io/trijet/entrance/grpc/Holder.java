// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.grpc;

import java.util.concurrent.TimeUnit;

/// A push consumer as one of its connections to this node shows it: the messages that it was sent there, and when it
/// was last known to be alive. Any thread.
final class Holder {
    /// A consumer whose connection has closed has this long to register again, at any node. Clients send a heartbeat
    /// every 10 s.
    private static final long CLOSED_GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);
    /// Longer than the longest poll, so that a consumer that only receives counts as alive.
    private static final long OPEN_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);
    /// A consumer that polls is seen more often than this, and need not be looked up.
    private static final long LOOKUP_AFTER_NANOS = TimeUnit.SECONDS.toNanos(6);

    private final GrpcConnection connection;
    private final String group;
    private final HeldMessages messages = new HeldMessages();
    private Caller caller;
    private long seenNanos;
    private boolean isClosed;
    private long closedNanos;

    Holder(Caller caller, String group, long nowNanos) {
        connection = caller.connection();
        this.group = group;
        this.caller = caller.afterwards();
        seenNanos = nowNanos;
    }

    boolean isOf(Caller other, String otherGroup) {
        return connection.equals(other.connection()) && group.equals(otherGroup);
    }

    /// True if its connection has closed, and the same consumer calls on another one.
    boolean isReplacedBy(Caller other, String otherGroup) {
        return connection.isClosed() && !connection.equals(other.connection()) && group.equals(otherGroup);
    }

    String group() {
        return group;
    }

    HeldMessages messages() {
        return messages;
    }

    /// Requests on the consumer's behalf carry the signature of its latest receive.
    synchronized Caller caller() {
        return caller;
    }

    synchronized void received(Caller latest, long nowNanos) {
        caller = latest.afterwards();
        seenNanos = nowNanos;
    }

    /// The consumer was found among the members of its group.
    synchronized void seen(long nowNanos) {
        seenNanos = nowNanos;
    }

    /// Starts the grace period if the connection has closed since the last look.
    synchronized void observeConnection(long nowNanos) {
        if (isClosed || !connection.isClosed()) return;
        isClosed = true;
        closedNanos = nowNanos;
        seenNanos = nowNanos;
    }

    synchronized boolean needsLookup(long nowNanos) {
        return nowNanos - seenNanos >= LOOKUP_AFTER_NANOS;
    }

    synchronized boolean isGone(long nowNanos) {
        return nowNanos - seenNanos >= (isClosed ? CLOSED_GRACE_NANOS : OPEN_GRACE_NANOS);
    }

    /// Whether the connection closed so long ago that a registration of the consumer cannot be a leftover of it.
    synchronized boolean isLongClosed(long nowNanos) {
        return isClosed && nowNanos - closedNanos >= CLOSED_GRACE_NANOS;
    }
}
