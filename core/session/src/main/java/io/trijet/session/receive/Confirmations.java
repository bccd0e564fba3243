// SPDX-License-Identifier: Apache-2.0
package io.trijet.session.receive;

import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryBudget;
import io.trijet.environment.MemoryHolder;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BatchAck;
import io.trijet.session.call.BrokerRequests;
import io.trijet.session.call.Caller;
import io.trijet.session.call.SessionLane;
import io.trijet.shard.state.Delivery;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/// Confirms to the leader that offered messages were sent to their consumer. An offer that this node does not confirm
/// lapses, and its messages are delivered again as the same attempt. Owned by the session lane.
final class Confirmations {
    /// The delay before a confirmation. By then the response has left this process, and a fast consumer has
    /// acknowledged its messages, which then need none.
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long OFFER_NANOS = TimeUnit.MILLISECONDS.toNanos(Delivery.OFFER_MILLIS);
    /// The estimated heap size of an unconfirmed message with its handle.
    private static final int MESSAGE_BYTES = 152;

    /// The messages of one response.
    private record Offer(Caller caller, boolean isPush, List<UnackedMessage> messages, long sentNanos) {
        UnackedMessage first() {
            return messages.getFirst();
        }

        long roughBytes() {
            return caller.roughBytes() + (long) MESSAGE_BYTES * messages.size();
        }
    }

    private final SessionLane lane;
    private final BrokerRequests broker;
    private final BiPredicate<Caller, String> isMember;
    private final MemoryBudget budget;
    private final MemoryAccount memory;
    private final Set<UnackedMessage> unconfirmed = new HashSet<>();
    /// The confirmations by broker name. They do not share the queue of the renewals, which may wait longer than an
    /// offer lasts.
    private final Map<String, InvisibleTimeChanges> queues = new HashMap<>();

    /// Creates the instance. `isMember` returns whether a client is registered in a group on any node.
    Confirmations(SessionLane lane, BrokerRequests broker, BiPredicate<Caller, String> isMember, MemoryBudget budget) {
        this.lane = lane;
        this.broker = broker;
        this.isMember = isMember;
        this.budget = budget;
        memory = budget.open(MemoryHolder.SESSION_REQUESTS);
    }

    void onSent(Receive receive, List<UnackedMessage> messages) {
        var offer = new Offer(receive.call().caller(), receive.request().getAutoRenew(), messages, lane.nanos());
        unconfirmed.addAll(messages);
        memory.reserve(offer.roughBytes());
        lane.after(DELAY_NANOS, () -> decide(offer));
    }

    void onAcknowledged(UnackedMessage message) {
        unconfirmed.remove(message);
    }

    boolean isIdle() {
        return unconfirmed.isEmpty();
    }

    /// Confirms an offer, unless the connection of a simple consumer broke behind the response. If that consumer
    /// connects again, the offer lapses. If not, the attempt counts, because a message may have crashed it. For
    /// push consumers, `Renewals` decides the same.
    private void decide(Offer offer) {
        boolean mayBeLost =
                !offer.isPush && offer.caller.connection().isBroken() && unconfirmed.containsAll(offer.messages);
        if (!mayBeLost) confirm(offer);
        else
            lane.after(Holder.RECONNECT_NANOS, () -> {
                if (isMember.test(offer.caller, offer.first().group())) end(offer);
                else confirm(offer);
            });
    }

    private void confirm(Offer offer) {
        var entries = offer.messages.stream()
                .filter(unconfirmed::contains)
                .map(UnackedMessage::batchEntry)
                .toList();
        if (entries.isEmpty()) {
            end(offer);
            return;
        }
        var handle = offer.first().handle();
        var request = new Request.ConfirmOffers(new BatchAck(handle.broker(), entries), handle.invisibleMillis());
        var queue =
                queues.computeIfAbsent(handle.broker(), name -> new InvisibleTimeChanges(lane, broker, name, budget));
        queue.submit(offer.caller, () -> request, result -> {
            if (result.code() == ResponseCode.SUCCESS || lane.nanos() - offer.sentNanos >= OFFER_NANOS) end(offer);
            else lane.after(RETRY_NANOS, () -> confirm(offer));
        });
    }

    private void end(Offer offer) {
        offer.messages.forEach(unconfirmed::remove);
        memory.release(offer.roughBytes());
    }
}
