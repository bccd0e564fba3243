// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.group.ConsumerOffsets;
import io.trijet.broker.group.OffsetResets;
import io.trijet.broker.group.RegistrationBarrier;
import io.trijet.broker.group.StaleOffsets;
import io.trijet.broker.group.UnowedLog;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Clock;
import io.trijet.environment.Connection;
import io.trijet.environment.Meter;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.DropRecorder;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.MessageArrivals;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.statistics.QueueReaders;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Handles pull requests: admits them, commits their offsets, and passes them to `PullServer`.
///
/// Owned by the shard's lane. Serves on the leader and on followers, strictly below the node's safe end, which is what
/// the consume queues hold. A waiting pull is re-evaluated when a message arrives in its queue, in the same pass in
/// which the message was committed. It keeps waiting if no new message matches; it stops waiting if its group's
/// subscription has changed or its read permission was revoked. A pull whose messages are cold is re-evaluated in the
/// same way once they are loaded.
public final class PullHandler implements Feature {
    /// The shard components used to read messages.
    public record Messages(
            Log log,
            ConsumeQueues queues,
            MessageArrivals arrivals,
            MessageWriter writer,
            Replication replication,
            ShardLeadership leadership,
            TrafficCounters traffic) {}

    /// The shard components that track consumers, authorize their pulls and store their offsets. `whenAllPulled` is
    /// called when a group reaches the end of a queue.
    public record Consumers(
            AccessControl access,
            BrokerTopics topics,
            SharedMemberships memberships,
            SubscriptionGroups groups,
            ConsumerOffsets offsets,
            StaleOffsets stale,
            OffsetResets resets,
            RegistrationBarrier peers,
            DropRecorder drops,
            UnowedLog unowed,
            BiConsumer<String, QueueKey> whenAllPulled) {}

    private final long maxHoldNanos;
    private final AccessControl access;
    private final SubscriptionGroups groups;
    private final SharedMemberships memberships;
    private final RegistrationBarrier peers;
    private final ConsumerOffsets offsets;
    private final PullValidation validation;
    private final OffsetResets resets;
    private final BrokerTopics topics;
    private final PullableQueues queues;
    private final FilterProgress progress;
    private final PullAnswers answers;
    private final QueueReaders readers;
    private final Clock clock;
    private final Meter meter;
    private final PullServer server;
    private final RetainedSubscriptions retained;

    public PullHandler(ShardContext context, Messages messages, Consumers consumers, SummedGauges gauges) {
        access = consumers.access;
        topics = consumers.topics;
        memberships = consumers.memberships;
        groups = consumers.groups;
        offsets = consumers.offsets;
        resets = consumers.resets;
        peers = consumers.peers;
        maxHoldNanos = context.config().limits().get(Limit.MAX_PULL_HOLD);
        clock = context.clock();
        meter = context.meter();
        var replication = messages.replication;
        readers = messages.traffic.readers();
        queues = new PullableQueues(messages.log, messages.queues, messages.writer, messages.leadership, this::wake);
        progress = new FilterProgress(context, messages.log, queues, consumers.unowed, consumers.drops);
        answers = new PullAnswers(
                context,
                messages.log,
                messages.traffic,
                new ReplicaAdvice(context, replication),
                queues,
                consumers.stale,
                progress);
        validation = new PullValidation(consumers.stale, offsets, queues);
        server = new PullServer(
                context, consumers, replication, validation, progress, answers, gauges, this::serveAgain);
        retained = new RetainedSubscriptions(context);
        messages.arrivals.listen(queues);
        messages.arrivals.onFetched(this::wake);
        resets.listen((_, queue) -> wake(queue));
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(Request.Pull.class, this::pull);
    }

    @Override
    public void leadership(Leadership leadership) {
        progress.forget();
        answers.leadership(leadership);
        server.polls().wakeAll();
    }

    @Override
    public void everySecond() {
        progress.everySecond();
    }

    @Override
    public void rebuilt() {
        server.polls().wakeAll();
    }

    @Override
    public void draining() {
        peers.drain();
        server.drain();
    }

    @Override
    public void clientMoved(Connection connection) {
        server.polls().release(connection);
    }

    private void pull(Request.Pull pull, Exchange exchange) {
        // The order matters: another lane may complete the registrations between these two reads.
        boolean mayBeElsewhere =
                peers.areMissing() && !memberships.subscriptions(pull.group()).containsKey(pull.topic());
        // An offset that had to wait may be older than one committed meanwhile; the next pull commits it again.
        if (mayBeElsewhere) peers.whenKnown(exchange, () -> admit(pull.withoutOffsetCommit(), exchange));
        else admit(pull, exchange);
    }

    private void admit(Request.Pull pull, Exchange exchange) {
        var known = known(pull, exchange);
        switch (PullAdmission.decide(pull, known)) {
            case PullAdmission.Rejected(int code, var why) -> {
                meter.add(BrokerMetric.PULLS_REFUSED, 1);
                exchange.reject(code, why);
            }
            case PullAdmission.Admitted admitted -> {
                var pulling = new PendingPull(
                        pull,
                        new PendingPull.Rules(admitted, known),
                        exchange,
                        access.table(),
                        deadline(pull, exchange),
                        queues.isLeading());
                readers.pulled(
                        pull.group(),
                        pulling.queue,
                        new QueueReaders.Reader(exchange.connection().remote(), clock.nanos()));
                commit(pulling);
                progress.scanned(pulling);
                server.serve(pulling, true);
                if (known.subscription() != null && !exchange.isAnswered())
                    retained.retain(known.subscription(), exchange);
            }
        }
    }

    private PullAdmission.Known known(Request.Pull pull, Exchange exchange) {
        var members = memberships.of(pull);
        return new PullAdmission.Known(
                topics.find(pull.topic()),
                groups.find(pull.group()),
                members == null ? null : members.first().model(),
                members == null ? null : members.subscriptions().get(pull.topic()),
                exchange.request().format());
    }

    /// Serves a pull that has waited. If its subscription has changed meanwhile, it gets an empty response, because
    /// the client would apply the old filter to the messages. So does a pull that is no longer allowed; the next
    /// one then receives the error.
    private void serveAgain(PendingPull pulling, boolean first) {
        pulling.exchange.guard(() -> serveIfStillAdmitted(pulling, first));
    }

    private void serveIfStillAdmitted(PendingPull pulling, boolean first) {
        var exchange = pulling.exchange;
        var revoked = access.revoked(pulling.access, exchange.request());
        if (revoked.isPresent()) exchange.answer(revoked.get());
        else if (pulling.rules.holdFor(pulling.pull, known(pulling.pull, exchange))) server.serve(pulling, first);
        else answers.respondEmpty(pulling);
    }

    private void commit(PendingPull pulling) {
        var pull = pulling.pull;
        boolean commits = PullSysFlag.has(pull.sysFlag(), PullSysFlag.COMMIT_OFFSET) && pull.commitOffset() >= 0;
        if (commits) commits = validation.admitsCommit(pulling);
        if (commits) commits = resets.admitsCommit(pulling.client(), pull.group(), pulling.queue, pull.commitOffset());
        if (commits && groups.exists(pull.group())) offsets.commit(pull.group(), pulling.queue, pull.commitOffset());
    }

    private long deadline(Request.Pull pull, Exchange exchange) {
        boolean mayWait = PullSysFlag.has(pull.sysFlag(), PullSysFlag.SUSPEND);
        long requested = mayWait ? Math.max(0, pull.suspendMillis()) : 0;
        long held = Math.min(
                TimeUnit.MILLISECONDS.toNanos(requested), exchange.request().maxHoldNanos(maxHoldNanos));
        return held == 0 ? clock.nanos() : PullServer.later(clock, held);
    }

    private void wake(QueueKey queue) {
        server.polls().wake(queue);
    }
}
