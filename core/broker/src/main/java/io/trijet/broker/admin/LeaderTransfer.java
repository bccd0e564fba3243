// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.admin;

import io.trijet.dispatch.route.RequestRouter;
import io.trijet.environment.NodeId;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Replication;
import io.trijet.replication.TransferOutcome;
import io.trijet.shard.ShardContext;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.RequestHandlers;
import java.util.Optional;
import java.util.function.Consumer;

/// Transfers a shard's leadership to another member at an operator's request, which any node accepts. Owned by the
/// shard's lane.
public final class LeaderTransfer implements Feature {
    private final ShardContext context;
    private final Replication replication;
    private final ShardLeadership leadership;
    private final FeatureLevel level;
    private final RequestRouter router;

    public LeaderTransfer(
            ShardContext context,
            Replication replication,
            ShardLeadership leadership,
            FeatureLevel level,
            RequestRouter router) {
        this.context = context;
        this.replication = replication;
        this.leadership = leadership;
        this.level = level;
        this.router = router;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                AdminRequest.TransferLeader.class,
                (request, exchange) -> replication.transfer(new NodeId(request.to()), outcome -> {
                    switch (outcome) {
                        case TransferOutcome.Transferred done ->
                            exchange.answer(Response.ok(
                                    Fields.builder().add("term", done.term()).build()));
                        case TransferOutcome.Rejected(var why) -> exchange.reject(ResponseCode.SYSTEM_ERROR, why);
                    }
                }));
    }

    /// Transfers leadership to `to`. Forwards the request if another member is the leader and the feature level
    /// allows it.
    public void transfer(NodeId to, Consumer<TransferOutcome> outcome) {
        var config = context.config();
        boolean isElsewhere = config.electsLeaders()
                && leadership
                        .leader()
                        .filter(leader -> !leader.equals(config.self()))
                        .isPresent();
        boolean isKnown = level.rejection("transfers").isEmpty();
        if (!isElsewhere || !isKnown) {
            replication.transfer(to, outcome);
            return;
        }
        var fields = Fields.of("to", to.name());
        router.sendToOwnShard(
                context, RequestCode.TRANSFER_LEADER, fields, answer -> outcome.accept(reported(to, answer)));
    }

    /// Converts the leader's response to an outcome. If the old leader did not respond, the outcome depends on
    /// which member is the leader now.
    private TransferOutcome reported(NodeId to, Optional<Frame> answer) {
        boolean isDone = answer.isPresent()
                ? answer.get().code() == ResponseCode.SUCCESS
                : leadership.leader().equals(Optional.of(to));
        if (!isDone)
            return new TransferOutcome.Rejected(answer.map(rejection -> String.valueOf(rejection.remark()))
                    .orElse("the leader did not respond in time and may still transfer leadership"));
        var term = answer.map(Frame::fields).map(fields -> fields.get("term"));
        return new TransferOutcome.Transferred(to, term.map(Long::parseLong).orElseGet(leadership::term));
    }
}
