// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.function.Predicate;

/// Deletes a shard's own state of deleted topics and subscription groups, such as offsets and locks, in shards
/// other than the first (215, 207). Owned by the shard's lane.
public final class DeletedStateCleaner implements Feature {
    private final ShardContext context;
    private final BrokerTopics topics;
    private final StateProposals changes;
    private final AbsenceCheck absence;
    private long leadershipChanges;

    public DeletedStateCleaner(
            ShardContext context, BrokerTopics topics, StateProposals changes, AbsenceCheck absence) {
        this.context = context;
        this.topics = topics;
        this.changes = changes;
        this.absence = absence;
    }

    @Override
    public void leadership(Leadership leadership) {
        leadershipChanges++;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(CatalogRequest.DeleteTopic.class, this::deleteTopic);
        handlers.on(
                CatalogRequest.DeleteGroup.class,
                (request, exchange) -> delete(
                        new StateChange.GroupDeleted(request.group(), request.cleanOffsets()),
                        catalog -> catalog.group(request.group()) == null,
                        exchange));
    }

    private void deleteTopic(CatalogRequest.DeleteTopic request, Exchange exchange) {
        if (topics.isSystem(request.topic())) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, "topic " + request.topic() + " is a system topic");
        } else if (!QueueKey.isIndexable(request.topic())) {
            exchange.answer(Response.ok()); // Nothing is stored under such a name.
        } else {
            delete(
                    new StateChange.TopicsDeleted(List.of(request.topic())),
                    catalog -> catalog.topic(request.topic()) == null,
                    exchange);
        }
    }

    /// Removes this shard's data for a deleted topic or group. Nothing is removed if the request targets only other
    /// shards, or if the topic or group has been created again.
    private void delete(StateChange change, Predicate<Catalog> isAbsent, Exchange exchange) {
        if (!BrokerScope.of(exchange, context.config().shards()).contains(context.name())) {
            exchange.answer(Response.ok());
            return;
        }
        long changesBefore = leadershipChanges;
        absence.confirm(isAbsent, exchange, () -> {
            // The check does not cover what another leader has accepted since it began.
            if (leadershipChanges == changesBefore)
                changes.proposeIgnoringBudget(List.of(change), exchange, Response.ok());
            else exchange.reroute();
        });
    }
}
