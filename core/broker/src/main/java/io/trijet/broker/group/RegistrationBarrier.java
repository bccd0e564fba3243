// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.config.Limit;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestRoom;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Delays responses until the clients registered on other nodes are known, because consumers missing from a member list
/// give up their queues. Applies only in modes with automatic failover, where a node receives queries as soon as it has
/// started.
///
/// Owned by the lane of the shard that created it. Bounded by the node's capacity for parked requests and by a timeout,
/// after which the response uses what is known.
public final class RegistrationBarrier {
    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

    private record Delayed(Exchange exchange, ArrivedRequest charged, Runnable answer) {}

    private final ShardContext context;
    private final SharedMemberships memberships;
    private final RequestRoom room;
    private final long timeoutNanos;
    private final Set<Delayed> delayed = new LinkedHashSet<>();
    private boolean isDraining;

    public RegistrationBarrier(ShardContext context, SharedMemberships memberships, RequestRoom room) {
        this.context = context;
        this.memberships = memberships;
        this.room = room;
        timeoutNanos = context.config().limits().get(Limit.SEND_PARKING);
    }

    /// Returns true while the registrations of another live node may be missing.
    public boolean areMissing() {
        return context.config().electsLeaders() && !memberships.isComplete();
    }

    /// Runs `answer` now, or once the other nodes have reported. Runs it now if no more requests can be parked.
    public void whenKnown(Exchange exchange, Runnable answer) {
        if (isDraining || !areMissing() || !tryAcquire(exchange.request())) {
            answer.run();
            return;
        }
        var request = new Delayed(exchange, exchange.request(), answer);
        delayed.add(request);
        poll(request, context.clock().nanos() + timeoutNanos);
    }

    /// Runs all delayed answers now, and delays no further ones. An answer that reads the log must not run after the
    /// shard has closed.
    public void drain() {
        isDraining = true;
        List.copyOf(delayed).forEach(this::release);
    }

    private boolean tryAcquire(ArrivedRequest request) {
        return room.tryAcquire(request, request.body().byteSize()).isEmpty();
    }

    private void poll(Delayed request, long deadlineNanos) {
        if (!isDraining && areMissing() && context.clock().nanos() - deadlineNanos < 0)
            context.after(POLL_NANOS, () -> poll(request, deadlineNanos));
        else release(request);
    }

    private void release(Delayed request) {
        if (!delayed.remove(request)) return;
        room.release(request.charged, request.charged.body().byteSize());
        if (!request.exchange.isAnswered()) request.exchange.guard(request.answer);
    }
}
