// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.shard.ShardContext;
import io.trijet.shard.client.SharedMemberships;
import io.trijet.shard.config.Limit;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.PendingRoom;
import java.time.Duration;

/// Delays answers until the clients registered on other nodes are known: a list of members that lacks some
/// makes those give up their queues. Only where leaders change by themselves, so that a node that has just
/// come is asked at once.
///
/// Owned by the lane of the group that made it. Bounded by the node's room for parked requests, and in time:
/// then what is known must do.
public final class RegistrationBarrier {
    private static final long LOOK_NANOS = Duration.ofMillis(50).toNanos();

    private final ShardContext context;
    private final SharedMemberships memberships;
    private final PendingRoom parked;
    private final long patienceNanos;

    public RegistrationBarrier(ShardContext context, SharedMemberships memberships, PendingRoom parked) {
        this.context = context;
        this.memberships = memberships;
        this.parked = parked;
        patienceNanos = context.config().limits().get(Limit.SEND_PARKING);
    }

    /// True while an answer would lack what another live node may know.
    public boolean areMissing() {
        return context.config().electsLeaders() && !memberships.isComplete();
    }

    /// Runs `answer` now, or when the others have told. There is room for no more: now.
    public void whenKnown(Exchange exchange, Runnable answer) {
        if (!areMissing() || !parked.take(0)) answer.run();
        else look(exchange, answer, context.clock().nanos() + patienceNanos);
    }

    private void look(Exchange exchange, Runnable answer, long deadlineNanos) {
        if (areMissing() && context.clock().nanos() - deadlineNanos < 0) {
            context.after(LOOK_NANOS, () -> look(exchange, answer, deadlineNanos));
            return;
        }
        parked.give(0);
        if (!exchange.isAnswered()) exchange.guard(answer);
    }
}
