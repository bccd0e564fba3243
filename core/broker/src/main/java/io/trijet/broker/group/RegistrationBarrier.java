// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.config.Limit;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestRoom;
import io.trijet.shard.request.WaitQueue;
import java.time.Duration;

/// Delays responses until the clients registered on other nodes are known, because consumers missing from a member list
/// give up their queues. Applies only in modes with automatic failover, where a node receives queries as soon as it has
/// started.
///
/// Owned by the lane of the shard that created it. Bounded by the node's capacity for parked requests and by a timeout,
/// after which the response uses what is known.
public final class RegistrationBarrier {
    private static final long POLL_NANOS = Duration.ofMillis(50).toNanos();

    private record Delayed(Exchange exchange, Runnable answer) {}

    private final ShardContext context;
    private final SharedMemberships memberships;
    private final long timeoutNanos;
    private final WaitQueue<RegistrationBarrier, Delayed> delayed;
    private final Job polling;
    private boolean isDraining;

    public RegistrationBarrier(ShardContext context, SharedMemberships memberships, RequestRoom room) {
        this.context = context;
        this.memberships = memberships;
        delayed = new WaitQueue<>(context, room, request -> request.answer.run());
        polling = Job.in(context.lane(), "awaiting registrations", ReadPriority.BACKGROUND, this::poll);
        timeoutNanos = context.config().limits().get(Limit.SEND_PARKING);
    }

    /// Returns true while the registrations of another live node may be missing.
    public boolean areMissing() {
        return context.config().electsLeaders() && !memberships.isComplete();
    }

    /// Runs `answer` now, or once the other nodes have reported. Runs it now if no more requests can be parked.
    public void whenKnown(Exchange exchange, Runnable answer) {
        if (isDraining || !areMissing() || !delay(exchange, answer)) answer.run();
        else if (!polling.isActive()) polling.wake();
    }

    private boolean delay(Exchange exchange, Runnable answer) {
        long deadlineNanos = context.clock().nanos() + timeoutNanos;
        return delayed.add(this, exchange, deadlineNanos, new Delayed(exchange, answer))
                .isEmpty();
    }

    /// Runs all delayed answers now, and delays no further ones, because a client may not notice that its connection
    /// closes.
    public void drain() {
        isDraining = true;
        releaseAll();
    }

    private Next poll() {
        if (!areMissing()) releaseAll();
        return delayed.count() == 0 ? Next.DONE : new Next.At(context.clock().nanos() + POLL_NANOS);
    }

    private void releaseAll() {
        for (var request : delayed.takeAll())
            request.exchange.resuming(request.answer).run();
    }
}
