// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.cluster.BrokerMetric;
import io.trijet.dispatch.client.ClientLocation;
import io.trijet.dispatch.client.ClusterClients;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.protocol.message.MalformedMessageException;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.transaction.HalfMessages;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import java.util.Set;

/// The first shard's part in transaction checks: it keeps the `ProducerRoster` current, and chooses a producer for the
/// checks that arrive without an addressee until an upgrade is finished (see `PeerPushes`).
///
/// Owned by the first shard's lane.
public record ProducerChecks(
        ShardContext context,
        ClusterClients clients,
        SharedMemberships memberships,
        ProducerRoster roster,
        ClientRelay relay)
        implements Feature {
    @Override
    public void start() {
        context.environment()
                .network()
                .onReceive(PeerPushes.CHECKS_CHANNEL, context.lane(), (_, message) -> received(message));
    }

    @Override
    public void everySecond() {
        roster.refresh(clients, memberships.isComplete());
    }

    private void received(MemorySegment message) {
        try {
            var half = MessageCodec.decode(message, 0);
            var shards = context.config().shards();
            int shard = MessageWriter.shardNumber(half.physicalOffset());
            var producer = chooseLocal(half);
            if (producer.isEmpty() || shard >= shards.size())
                context.meter().add(BrokerMetric.TRANSACTION_CHECKS_UNHEARD, 1);
            else
                relay.send(HalfMessages.check(shards.get(shard), half, producer.get()), ClientRelay.Via.LOCAL, _ -> {});
        } catch (MalformedMessageException _) {
            context.meter().add(BrokerMetric.REQUESTS_MALFORMED, 1);
        }
    }

    /// Chooses a producer connected to this node for a transaction check. Odd-numbered checks go to the message's
    /// original sender, if possible. Other checks go to a random producer, which needs no round-robin state.
    private Optional<String> chooseLocal(StoredMessage half) {
        var permitted = Set.copyOf(roster.candidates(half).ids().values());
        var ids = clients.locateProducers(HalfMessages.producerGroup(half))
                .filter(ClientLocation.Local.class::isInstance)
                .map(each -> each.client().id())
                .filter(permitted::contains)
                .toList();
        if (ids.isEmpty()) return Optional.empty();

        var sender = half.properties().get(PropertyNames.SENDER).filter(ids::contains);
        var number =
                half.properties().get(PropertyNames.TRANSACTION_CHECK_TIMES).orElse("1");
        if (sender.isPresent() && number.matches("[0-9]*[13579]")) return sender;
        return Optional.of(
                ids.get(Math.floorMod(context.environment().randomness().nextLong(), ids.size())));
    }
}
