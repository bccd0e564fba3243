// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.topic;

import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RemovalRequest;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.ConsumedTopics;
import io.trijet.shard.account.DropRecorder;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateProposals;
import io.trijet.storage.index.QueueKey;
import java.util.List;

/// Removes one topic from a consumer group on this shard, or previews that. Owned by the shard's lane.
///
/// The first shard's record also removes the group's start. The other shards wait until their node has seen that,
/// because a start would become offsets again.
public final class TopicRemoval implements Feature {
    /// The shard components that check, count and log a removal.
    public record Parts(
            StateMachine machine,
            StateProposals changes,
            SharedMemberships memberships,
            FeatureLevel level,
            DropRecorder drops,
            AbsenceCheck absence) {}

    private final ShardContext context;
    private final Parts parts;

    public TopicRemoval(ShardContext context, Parts parts) {
        this.context = context;
        this.parts = parts;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(RemovalRequest.class, this::handle);
    }

    private void handle(RemovalRequest request, Exchange exchange) {
        if (request.isPreview() || context.isFirst()) remove(request, exchange);
        else if (!isRejected(request, exchange))
            parts.absence.confirm(
                    catalog -> catalog.starts().of(request.group(), request.topic()) == null,
                    exchange,
                    () -> remove(request, exchange));
    }

    private boolean isRejected(RemovalRequest request, Exchange exchange) {
        var group = request.group();
        var topic = request.topic();
        var tooEarly = parts.level
                .rejection(FeatureLevel.OWED_TOPICS, "removals of a topic from a group")
                .map(level -> Response.reject(ResponseCode.INVALID_PARAMETER, level.message()));
        if (exchange.rejectIfPresent(tooEarly)) return true;
        if (ConsumedTopics.isOwn(group, topic))
            exchange.reject(
                    ResponseCode.INVALID_PARAMETER,
                    topic + " belongs to group " + group + " and cannot be removed from it");
        else if (!parts.memberships.isComplete())
            exchange.reject(
                    ResponseCode.SYSTEM_BUSY, "the members of group " + group + " are not known yet; try again");
        else if (parts.memberships.subscriptions(group).containsKey(topic))
            exchange.reject(
                    ResponseCode.INVALID_PARAMETER,
                    "a member of group " + group + " subscribes to " + topic + ": stop it, or end its subscription");
        return exchange.isAnswered();
    }

    private void remove(RemovalRequest request, Exchange exchange) {
        if (isRejected(request, exchange)) return;
        parts.machine.flushOffsets();
        var state = parts.machine.state();
        var group = request.group();
        var topic = request.topic();
        boolean isFound = state.catalog().starts().of(group, topic) != null
                || (QueueKey.isIndexable(topic) && ConsumedTopics.hasStarted(state, group, topic));
        var response = Response.ok(Fields.builder()
                .add(RemovalRequest.FIRST, context.isFirst())
                .add(RemovalRequest.FOUND, isFound)
                .add(RemovalRequest.DROPPED, isFound ? parts.drops.countOfRemoval(group, topic) : 0)
                .build());
        // A removal is logged even if nothing is found, because an earlier one may not be committed yet.
        if (request.isPreview() || !QueueKey.isIndexable(topic))
            parts.changes.confirmRead(exchange, () -> exchange.answer(response));
        else
            parts.changes.proposeIgnoringBudget(
                    List.of(new StateChange.TopicRemoved(group, topic)), exchange, response);
    }
}
