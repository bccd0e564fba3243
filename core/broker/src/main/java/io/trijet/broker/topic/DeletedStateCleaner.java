// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import io.trijet.protocol.CatalogRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.BrokerScope;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.topic.BrokerTopics;
import java.util.List;

/// Deletes a shard's own state of deleted topics and subscription groups, such as offsets and locks, in shards
/// other than the first (215, 207). Owned by the shard's lane.
public final class DeletedStateCleaner implements Feature {
    private final ShardContext context;
    private final BrokerTopics topics;
    private final StateProposals changes;

    public DeletedStateCleaner(ShardContext context, BrokerTopics topics, StateProposals changes) {
        this.context = context;
        this.topics = topics;
        this.changes = changes;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(CatalogRequest.DeleteTopic.class, this::deleteTopic);
        handlers.on(
                CatalogRequest.DeleteGroup.class,
                (request, exchange) ->
                        delete(new StateChange.GroupDeleted(request.group(), request.cleanOffsets()), exchange));
    }

    private void deleteTopic(CatalogRequest.DeleteTopic request, Exchange exchange) {
        if (topics.isSystem(request.topic())) {
            exchange.reject(ResponseCode.INVALID_PARAMETER, "topic " + request.topic() + " is a system topic");
        } else {
            delete(new StateChange.TopicsDeleted(List.of(request.topic())), exchange);
        }
    }

    /// Applies the deletion, unless the request is limited to other broker names.
    private void delete(StateChange change, Exchange exchange) {
        if (BrokerScope.of(exchange, context.config().shards()).contains(context.name()))
            changes.free(List.of(change), exchange, Response.ok());
        else exchange.answer(Response.ok());
    }
}
