// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.session.call.Caller;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// A push consumer as seen on one of its connections to this node: the messages sent to it there, and when it was last
/// known to be alive. Owned by the session lane.
final class Holder {
    /// A consumer whose connection has closed has this long to register again, at any node. Clients send a heartbeat
    /// every 10 s.
    private static final long CLOSED_GRACE_NANOS = TimeUnit.SECONDS.toNanos(15);

    /// The same while this connection is open, and the node that had the consumer's heartbeats may have died.
    private static final long OPEN_GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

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

    /// True if its connection has closed, and the same consumer calls on another one.
    boolean isReplacedBy(Caller other, String otherGroup) {
        return caller.connection().isClosed() && group.equals(otherGroup) && !isOf(other, otherGroup);
    }

    String group() {
        return group;
    }

    HeldMessages messages() {
        return messages;
    }

    /// Approximate memory use.
    long roughBytes() {
        return FIXED_BYTES + caller.roughBytes() + messages.roughBytes();
    }

    /// Requests on the consumer's behalf carry the signature of its latest receive.
    Caller caller() {
        return caller;
    }

    void received(Caller latest, long nowNanos) {
        caller = latest;
        seenNanos = nowNanos;
        expiredNanos = OptionalLong.empty();
    }

    /// Its registration at this node has expired: when those at other nodes have ended too, it needs no grace period.
    void expired(long nowNanos) {
        expiredNanos = OptionalLong.of(nowNanos);
    }

    /// Once a second. `isMember`: it is registered in its group at some node.
    boolean isGone(boolean isMember, long nowNanos) {
        boolean isClosed = caller.connection().isClosed();
        if (!isClosed) openNanos = nowNanos;
        if (isMember) seenNanos = nowNanos;
        else if (expiredNanos.isPresent() && nowNanos - expiredNanos.getAsLong() < OPEN_GRACE_NANOS) return true;
        return nowNanos - seenNanos >= (isClosed ? CLOSED_GRACE_NANOS : OPEN_GRACE_NANOS);
    }

    /// Whether the connection closed so long ago that a registration of the consumer cannot be a leftover of it.
    boolean isLongClosed(long nowNanos) {
        return nowNanos - openNanos >= CLOSED_GRACE_NANOS;
    }
}
