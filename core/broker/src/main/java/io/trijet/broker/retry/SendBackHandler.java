// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.retry;

import io.trijet.broker.send.RetrySends;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Request;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.PendingAppends;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.message.MessageFinder.Found;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.timer.Timers;
import java.time.Duration;

/// Handles a message that a consumer could not process: it goes to the group's retry topic after its delay, or to the
/// dead-letter topic immediately. `RetrySends` validates and stores it, as it does messages that consumers send there
/// themselves.
///
/// Owned by the shard's lane.
///
/// Until an upgrade from version 0.1.0 is finished, the log must hold no delayed message, because that version would
/// not deliver it. The consumer's request is held instead, for as long as that version delays a retry.
public final class SendBackHandler implements Feature {
    private static final long WAIT_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Tunable MAX_WAITING = new Tunable("SendBackHandler.MAX_WAITING", 10_000, 1);

    /// The shard components needed to handle a message that is sent back.
    public record Sources(
            ShardLeadership leadership,
            MessageFinder finder,
            Timers timers,
            FeatureLevel level,
            StateMachine machine,
            PendingAppends pending) {}

    private final ShardContext context;
    private final Sources sources;
    private final SubscriptionGroups groups;
    private final RetrySends sends;
    private int waiting;

    public SendBackHandler(ShardContext context, Sources sources, SubscriptionGroups groups, RetrySends sends) {
        this.context = context;
        this.sources = sources;
        this.groups = groups;
        this.sends = sends;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(Request.SendBack.class, this::receive);
    }

    private boolean mayWaitInLog() {
        return sources.level.current() >= FeatureLevel.TIMERS;
    }

    private void receive(Request.SendBack request, Exchange exchange) {
        boolean isRetriedAtOnce =
                sources.timers.limits().retryDelay().filter(Duration::isZero).isPresent();
        if (mayWaitInLog() || isRetriedAtOnce || waiting >= context.tuned(MAX_WAITING)) {
            sendBack(request, exchange);
            return;
        }
        waiting++;
        var resume = exchange.resuming(() -> sendBack(request, exchange));
        context.after(WAIT_NANOS, () -> {
            waiting--;
            resume.run();
        });
    }

    /// Drops the message because its group has disabled retries, as RocketMQ does.
    private void drop(Request.SendBack request, Exchange exchange) throws ColdReadException {
        if (!sources.pending.hasRoom(0)) {
            exchange.reject(
                    ResponseCode.SYSTEM_BUSY, "[OVERLOAD] too many records are waiting to be stored; try again");
            return;
        }
        if (find(request, exchange) instanceof Found.Message(var bytes))
            sources.machine.drop(
                    Drop.of(request.group(), MessageFinder.realTopic(bytes), DropReason.RETRIES_DISABLED, 1));
        exchange.answer(Response.ok());
    }

    private Found find(Request.SendBack request, Exchange exchange) throws ColdReadException {
        return CachedReads.attempt(() -> sources.finder.find(request, exchange.request()));
    }

    private void sendBack(Request.SendBack request, Exchange exchange) {
        exchange.steps().run(() -> trySendBack(request, exchange));
    }

    private void trySendBack(Request.SendBack request, Exchange exchange) throws ColdReadException {
        var group = groups.find(request.group());
        if (group == null) {
            exchange.reject(
                    ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "subscription group does not exist: " + request.group());
            return;
        }
        if (!sources.leadership.isHere()) {
            exchange.answer(sources.leadership.notLeader());
            return;
        }
        if (group.retryQueues() == 0) {
            drop(request, exchange);
            return;
        }
        switch (find(request, exchange)) {
            case Found.Rejected(var answer) -> exchange.answer(answer);
            case Found.Message(var bytes) -> {
                var message = MessageCodec.decode(bytes, 0);
                sends.sendBack(RetryRules.resend(message, request), message.bornHost(), exchange);
            }
        }
    }
}
