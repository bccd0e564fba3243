// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.upgrade;

import io.trijet.controller.log.ClusterLog;
import io.trijet.protocol.AdminRequest;
import io.trijet.protocol.Fields;
import io.trijet.protocol.Frame;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Write;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateChange.LevelRaised;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises the cluster's feature level in the first shard's log: when an operator finishes an upgrade, and in a new
/// cluster when it has its first leader. Owned by the first shard's lane.
public final class ClusterUpgrade implements Feature {
    private static final Logger logger = LoggerFactory.getLogger(ClusterUpgrade.class);

    private final ShardContext context;
    private final ClusterLog parts;

    public ClusterUpgrade(ShardContext context, ClusterLog parts) {
        this.context = context;
        this.parts = parts;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                AdminRequest.FinishUpgrade.class,
                (_, exchange) -> raise(outcome -> {
                    switch (outcome) {
                        case UpgradeOutcome.Finished _ -> exchange.answer(Response.ok());
                        case UpgradeOutcome.Unfinished(var why) -> exchange.reject(ResponseCode.SYSTEM_ERROR, why);
                    }
                }));
    }

    /// Writes the feature level with which the cluster was formed, if this node has become leader and the log lacks
    /// it.
    @Override
    public void leadership(Leadership leadership) {
        if (!(leadership instanceof Leadership.Leading)) return;
        int formed = parts.level().current();
        if (formed > parts.machine().state().level())
            parts.machine().propose(new LevelRaised(formed), AppendListener.NOBODY);
    }

    /// Raises the level to the newest if every member is up and supports it. A node that is not the leader forwards
    /// the request, but never to a leader whose version does not support it.
    public void finish(Consumer<UpgradeOutcome> outcome) {
        boolean isPassedOn = !parts.leadership().isHere()
                && parts.leadership().leader().isPresent()
                && parts.replication().upgradeBlockers(FeatureLevel.NEWEST).isEmpty();
        if (isPassedOn) forwardToLeader(outcome);
        else raise(outcome);
    }

    private void forwardToLeader(Consumer<UpgradeOutcome> outcome) {
        parts.router()
                .sendToOwnShard(
                        context, RequestCode.FINISH_UPGRADE, Fields.NONE, answer -> outcome.accept(reported(answer)));
    }

    private static UpgradeOutcome reported(Optional<Frame> answer) {
        if (answer.isEmpty())
            return new UpgradeOutcome.Unfinished(
                    "the leader of the first broker name did not respond in time: try again");
        return answer.get().code() == ResponseCode.SUCCESS
                ? new UpgradeOutcome.Finished(FeatureLevel.NEWEST)
                : new UpgradeOutcome.Unfinished(String.valueOf(answer.get().remark()));
    }

    private void raise(Consumer<UpgradeOutcome> outcome) {
        var lacking = parts.replication().upgradeBlockers(FeatureLevel.NEWEST);
        if (!lacking.isEmpty()) {
            outcome.accept(new UpgradeOutcome.Unfinished(String.join(", ", lacking)));
            return;
        }
        if (!parts.leadership().isHere()) {
            outcome.accept(new UpgradeOutcome.Unfinished(parts.leadership().rejection()));
            return;
        }
        boolean proposed = parts.machine()
                .propose(
                        new LevelRaised(FeatureLevel.NEWEST),
                        parts.appender().untilServed(appended -> outcome.accept(reported(appended))));
        if (!proposed) outcome.accept(new UpgradeOutcome.Unfinished("the leader is transferring leadership"));
    }

    private static UpgradeOutcome reported(AppendOutcome appended) {
        if (!Write.CHANGE.succeeded(appended))
            return new UpgradeOutcome.Unfinished("the other nodes did not confirm the change in time");
        logger.info("feature level {}: the upgrade is finished", FeatureLevel.NEWEST);
        return new UpgradeOutcome.Finished(FeatureLevel.NEWEST);
    }
}
