// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.cluster.BrokerMetric;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.BatchAck;
import io.trijet.protocol.message.ReceiptHandle;
import io.trijet.protocol.text.InvalidValue;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.Write;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RemoteClientConnection;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateProposals;
import io.trijet.storage.index.QueueKey;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Follows popped messages on their way to the consumer, so that those which reach nobody come back as the same
/// attempt. Owned by the shard's lane.
///
/// If a response is known to be lost, its messages are taken back at once. If nobody knows, because a node has died or
/// is cut off, an offer lapses for lack of its confirmation. See decision 130.
final class Handovers {
    /// The maximum number of messages in one confirmation, which keeps its record small.
    static final int MAX_CONFIRMED = 1024;

    /// The age from which an offer is late: normally it is confirmed long before.
    private static final long LATE_MILLIS = Delivery.OFFER_MILLIS / 5;

    private final ShardContext context;
    private final PopParts parts;

    Handovers(ShardContext context, PopParts parts) {
        this.context = context;
        this.parts = parts;
    }

    /// Rejects a pop that asks for an offer before this node has the feature level, and returns true if so. The
    /// sender's node has learned of that level a moment earlier, and retries.
    boolean rejectsOffer(Exchange exchange) {
        var tooEarly = parts.level()
                .rejection(FeatureLevel.OFFERS, "offers")
                .map(level -> Response.reject(ResponseCode.SERVICE_NOT_AVAILABLE, level.message()));
        return exchange.rejectIfPresent(tooEarly);
    }

    /// Called before a pop's deliveries are proposed. Returns the task that takes them back, which also runs if a
    /// forwarded response does not reach its client. Only its first run counts.
    Runnable begin(Exchange exchange, List<GroupDelivery> popped) {
        boolean[] isTakenBack = {false};
        Runnable takeBack = () -> {
            if (!isTakenBack[0]) popped.forEach(this::takeBack);
            isTakenBack[0] = true;
        };
        if (exchange.connection() instanceof RemoteClientConnection client)
            client.onUndelivered(context.lane(), takeBack);
        return takeBack;
    }

    /// Releases messages by requests, because another node may be the leader by now.
    private void takeBack(GroupDelivery popped) {
        var queue = popped.queue();
        context.meter().add(BrokerMetric.POP_RELEASED, popped.delivery().count());
        offsets(popped.delivery()).forEach(offset -> {
            var handle = new ReceiptHandle(
                    offset, popped.delivery().poppedMillis(), 0, context.name(), queue.queueId(), offset);
            var release = new Request.ChangeInvisibleTime(
                    popped.group(), queue.topic(), queue.queueId(), offset, Optional.of(handle), 0, true, true);
            parts.router().submit(release, context.number(), context.lane(), _ -> {});
        });
    }

    /// Called when a pop's record is stored. Returns false if that took so long that its offers have gone to another
    /// pop. Otherwise it renews late ones, so that their confirmation has its full time.
    boolean keep(List<GroupDelivery> popped) {
        var first = popped.getFirst().delivery();
        if (!isLate(first)) return true;
        if (!parts.leadership().isHere()) return !PopRules.isExpired(first, nowMillis());
        if (!popped.stream().allMatch(this::isUnchanged)) return false;
        var renewed = popped.stream()
                .map(each -> new GroupDelivery(
                        each.group(), each.queue(), each.delivery().offeredAt(nowMillis())))
                .toList();
        return parts.machine().propose(new StateChange.InvisibleUntil(renewed), AppendListener.NOBODY);
    }

    private boolean isUnchanged(GroupDelivery popped) {
        var delivery = popped.delivery();
        return delivery.equals(deliveryOf(popped.group(), popped.queue(), delivery.firstOffset()));
    }

    /// Confirms offers. Messages that are acknowledged, confirmed or delivered again meanwhile are skipped.
    void confirm(Request.ConfirmOffers request, Exchange exchange) {
        if (exchange.rejectIfPresent(fault(request).map(Response::invalid))) return;
        if (!parts.leadership().isHere()) {
            exchange.answer(parts.leadership().notLeader());
            return;
        }
        var confirmed = new LinkedHashSet<GroupDelivery>();
        for (var entry : request.batch().entries())
            confirmed(entry, request.invisibleMillis()).forEach(confirmed::add);
        if (confirmed.isEmpty()) exchange.answer(Response.ok());
        else if (!parts.pending().hasReserve()) exchange.answer(StateProposals.OVERLOADED);
        else store(List.copyOf(confirmed), exchange);
    }

    private static Optional<InvalidValue> fault(Request.ConfirmOffers request) {
        if (!PopRules.isInvisibleTime(request.invisibleMillis()))
            return Optional.of(new InvalidValue(PopRules.invisibleTimeFault(request.invisibleMillis())));
        long count = 0;
        for (var entry : request.batch().entries()) count += entry.messages().cardinality();
        return count > MAX_CONFIRMED
                ? Optional.of(new InvalidValue(
                        "the request confirms " + count + " messages; the maximum is " + MAX_CONFIRMED))
                : Optional.empty();
    }

    private Stream<GroupDelivery> confirmed(BatchAck.Entry entry, long invisibleMillis) {
        var queue = new QueueKey(entry.topic(), entry.queueId());
        return entry.messages().stream()
                .boxed()
                .flatMap(bit -> Stream.ofNullable(deliveryOf(entry.group(), queue, entry.firstOffset() + bit)))
                .filter(found -> found.isOffer() && found.poppedMillis() == entry.poppedMillis())
                .map(offer -> new GroupDelivery(entry.group(), queue, offer.confirmed(invisibleMillis)));
    }

    private void store(List<GroupDelivery> confirmed, Exchange exchange) {
        boolean isProposed = parts.machine()
                .propose(
                        new StateChange.InvisibleUntil(confirmed),
                        new Completion(Write.POP_CONFIRMATION, exchange, () -> exchange.answer(Response.ok())));
        if (!isProposed) exchange.answer(parts.leadership().notLeader());
    }

    /// Called before a valid acknowledgement is logged. It proves that the consumer has the other messages of that
    /// delivery too, so it replaces a confirmation that is late.
    void acknowledging(GroupOffset message, long invisibleMillis) {
        var delivery = deliveryOf(message.group(), message.queue(), message.queueOffset());
        if (delivery == null || delivery.count() == 1 || !isLate(delivery)) return;
        if (!PopRules.isInvisibleTime(invisibleMillis) || !parts.pending().hasRoom(0)) return;
        var confirmed = new GroupDelivery(message.group(), message.queue(), delivery.confirmed(invisibleMillis));
        parts.machine().propose(new StateChange.InvisibleUntil(List.of(confirmed)), AppendListener.NOBODY);
    }

    private boolean isLate(Delivery delivery) {
        return delivery.isOffer() && nowMillis() - delivery.poppedMillis() >= LATE_MILLIS;
    }

    private @Nullable Delivery deliveryOf(String group, QueueKey queue, long queueOffset) {
        return parts.machine().state().deliveries(group, queue).of(queueOffset);
    }

    private static LongStream offsets(Delivery delivery) {
        return LongStream.range(delivery.firstOffset(), delivery.end()).filter(delivery::contains);
    }

    private long nowMillis() {
        return parts.timers().clock().wallMillis();
    }
}
