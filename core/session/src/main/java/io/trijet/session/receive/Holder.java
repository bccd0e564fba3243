// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.session.call.Caller;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// A push consumer as seen on one of its connections to this node: the messages sent to it there, and when it was last
/// known to be alive. Owned by the session lane.
final class Holder {
    /// How long a consumer whose connection has closed may stay unregistered on all nodes before it is considered
    /// gone. Clients send a heartbeat every 10 s.
    private static final long CLOSED_GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /// How long a consumer whose connection is still open may stay unregistered before it is considered gone. A
    /// live consumer loses its registration if the node that received its heartbeats dies.
    private static final long OPEN_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// How long it takes until the cluster's table of clients shows whether a consumer whose connection has broken
    /// has connected again. Clients retry after a second.
    static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int FIXED_BYTES = 800;

    private final String group;
    private final HeldMessages messages = new HeldMessages();
    private Caller caller;
    private long seenNanos;
    private long openNanos;
    private OptionalLong expiredNanos = OptionalLong.empty();

    Holder(Caller caller, String group, long nowNanos) {
        this.group = group;
        this.caller = caller;
        seenNanos = nowNanos;
        openNanos = nowNanos;
    }

    boolean isOf(Caller other, String otherGroup) {
        return caller.connection().equals(other.connection()) && group.equals(otherGroup);
    }

    /// Returns whether this holder's connection has broken and the same consumer is calling on another connection.
    boolean isReplacedBy(Caller other, String otherGroup) {
        return caller.connection().isBroken() && group.equals(otherGroup) && !isOf(other, otherGroup);
    }

    String group() {
        return group;
    }

    HeldMessages messages() {
        return messages;
    }

    /// Returns the approximate memory use.
    long roughBytes() {
        return FIXED_BYTES + caller.roughBytes() + messages.roughBytes();
    }

    /// Returns the caller of the latest receive request. Its credentials are used for requests on the consumer's
    /// behalf.
    Caller caller() {
        return caller;
    }

    void received(Caller latest, long nowNanos) {
        caller = latest;
        seenNanos = nowNanos;
        expiredNanos = OptionalLong.empty();
    }

    /// Records that the consumer's registration on this node has expired. Once its registrations on other nodes
    /// have ended too, it counts as gone without a grace period.
    void expired(long nowNanos) {
        expiredNanos = OptionalLong.of(nowNanos);
    }

    /// Updates the consumer's liveness and returns whether it is gone. Called once a second. `isMember` is true if
    /// the consumer is registered in its group on any node.
    boolean isGone(boolean isMember, long nowNanos) {
        boolean isClosed = caller.connection().isClosed();
        if (!isClosed) openNanos = nowNanos;
        if (isMember) seenNanos = nowNanos;
        else if (expiredNanos.isPresent() && nowNanos - expiredNanos.getAsLong() < OPEN_GRACE_NANOS) return true;
        return nowNanos - seenNanos >= (isClosed ? CLOSED_GRACE_NANOS : OPEN_GRACE_NANOS);
    }

    /// Returns whether the connection broke so long ago that any current registration of the consumer must come from
    /// another connection.
    boolean isLongBroken(long nowNanos) {
        return caller.connection().isBroken() && nowNanos - openNanos >= RECONNECT_NANOS;
    }
}
