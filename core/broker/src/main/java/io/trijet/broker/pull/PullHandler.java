// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.group.ConsumerOffsets;
import io.trijet.broker.group.OffsetResets;
import io.trijet.broker.group.OffsetResets.PullCheck;
import io.trijet.broker.group.RegistrationBarrier;
import io.trijet.broker.group.StaleOffsets;
import io.trijet.broker.group.UnowedLog;
import io.trijet.broker.pull.PullAnswers.Found;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Clock;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Connection;
import io.trijet.environment.Lane;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Meter;
import io.trijet.environment.Tuning;
import io.trijet.protocol.CloseDetection;
import io.trijet.protocol.PullSysFlag;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.DropRecorder;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.index.MessageArrivals;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.statistics.QueueReaders;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.Log;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/// Handles pull requests: returns stored messages, or holds the request until there are some (long polling).
///
/// Owned by the shard's lane. Serves on the leader and on followers, strictly below the node's safe end, which is what
/// the consume queues hold. A waiting pull is re-evaluated when a message arrives in its queue, in the same pass in
/// which the message was committed. It keeps waiting if no new message matches; it stops waiting if its group's
/// subscription has changed or its read permission was revoked. A pull whose messages are cold is
/// re-evaluated in the same way once they are loaded.
public final class PullHandler implements Feature {
    /// The granularity to which deadlines are rounded up, so that many pulls share one timer.
    private static final long TICK_NANOS = 10_000_000L;
    /// The delay before a consumer is redirected to another replica. It keeps a consumer that has no route to that
    /// replica yet from retrying in a tight loop.
    private static final long REDIRECT_DELAY_NANOS = 1_000_000_000L;

    /// An estimate of what such a pull holds beyond a long poll: its callbacks and its place in the log's queue.
    private static final int QUORUM_WAIT_BYTES = 512;

    /// The shard components used to read messages.
    public record Messages(
            Log log,
            ConsumeQueues queues,
            MessageArrivals arrivals,
            MessageWriter writer,
            Replication replication,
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
    private final int maxScanned;
    private final AccessControl access;
    private final SubscriptionGroups groups;
    private final SharedMemberships memberships;
    private final RegistrationBarrier peers;
    private final ConsumerOffsets offsets;
    private final PullValidation validation;
    private final OffsetResets resets;
    private final BiConsumer<String, QueueKey> whenAllPulled;
    private final DropRecorder drops;
    private final BrokerTopics topics;
    private final PullableQueues queues;
    private final FilterProgress progress;
    private final PullAnswers answers;
    private final QueueReaders readers;
    private final Clock clock;
    private final Meter meter;
    private final Lane lane;
    private final Tuning tuning;
    private final Replication replication;
    private final LongPolls polls;
    private final LoadingPulls loading;
    /// Tracks the memory of filtered pulls that are paused between two steps of their scan.
    private final MemoryAccount searching;
    /// The memory of pulls that wait for a quorum before they are moved to another offset.
    private final MemoryAccount moving;

    public PullHandler(ShardContext context, Messages messages, Consumers consumers, SummedGauges gauges) {
        access = consumers.access;
        topics = consumers.topics;
        memberships = consumers.memberships;
        groups = consumers.groups;
        offsets = consumers.offsets;
        resets = consumers.resets;
        whenAllPulled = consumers.whenAllPulled;
        peers = consumers.peers;
        drops = consumers.drops;
        var limits = context.config().limits();
        maxHoldNanos = limits.get(Limit.MAX_PULL_HOLD);
        maxScanned = limits.count(Limit.MAX_PULL_SCANNED);
        clock = context.clock();
        meter = context.meter();
        lane = context.lane();
        tuning = context.tuning();
        replication = messages.replication;
        readers = messages.traffic.readers();
        queues = new PullableQueues(messages.log, messages.queues, messages.writer, replication, this::wake);
        progress = new FilterProgress(context, messages.log, queues, consumers.unowed, drops);
        answers = new PullAnswers(
                context,
                messages.log,
                messages.traffic,
                new ReplicaAdvice(context, replication),
                queues,
                consumers.stale,
                progress);
        validation = new PullValidation(consumers.stale, offsets, queues);
        polls = new LongPolls(context, answers, gauges, this::serveWoken);
        loading = new LoadingPulls(context, messages.log, answers);
        searching = context.account(MemoryHolder.WAITING_POLLS);
        moving = context.account(MemoryHolder.MOVING_PULLS);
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
        polls.wakeAll();
    }

    @Override
    public void everySecond() {
        progress.everySecond();
    }

    @Override
    public void rebuilt() {
        polls.wakeAll();
    }

    @Override
    public void draining() {
        peers.drain();
        polls.drain();
        loading.drain();
    }

    @Override
    public void clientMoved(Connection connection) {
        polls.release(connection);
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
                serve(pulling, true);
            }
        }
    }

    private PullAdmission.Known known(Request.Pull pull, Exchange exchange) {
        var members = memberships.of(pull);
        return new PullAdmission.Known(
                topics.find(pull.topic()),
                groups.find(pull.group()),
                members == null ? null : members.first(),
                members == null ? null : members.subscriptions().get(pull.topic()),
                CloseDetection.of(exchange.request().format()) == CloseDetection.ERRORS_ONLY);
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
        else if (pulling.rules.holdFor(pulling.pull, known(pulling.pull, exchange))) serve(pulling, first);
        else answers.respondEmpty(pulling);
    }

    private void serveWoken(PendingPull pulling) {
        if (pulling.rules.filter().isEmpty()) serveAgain(pulling, false);
        // An SQL filter reads the messages themselves, so each such pull gets its own step.
        else serveInNextStep(pulling, false);
    }

    private void serveInNextStep(PendingPull pulling, boolean first) {
        int bytes = pulling.shrink();
        searching.reserve(bytes);
        lane.yieldThen(() -> {
            searching.release(bytes);
            serveAgain(pulling, first);
        });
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
        return held == 0 ? clock.nanos() : later(held);
    }

    private long later(long nanos) {
        return Math.ceilDiv(clock.nanos() + nanos, TICK_NANOS) * TICK_NANOS;
    }

    /// Serves a pull, applying any offset reset. `first` is true if the pull has not waited yet. Such a pull
    /// returns at once if its filter skips all messages, so that the consumer can commit its progress.
    private void serve(PendingPull pulling, boolean first) {
        switch (resets.checkPull(pulling.client(), pulling.pull.group(), pulling.queue, pulling.pull.queueOffset())) {
            case PullCheck.Unaffected() -> serveAtOffset(pulling, first);
            case PullCheck.Follows(var reader) -> {
                pulling.sinceReset = reader;
                serveAtOffset(pulling, first);
            }
            case PullCheck.MoveTo(long offset, var whenAdmitted) -> moveToReset(pulling, offset, whenAdmitted);
            case PullCheck.NeedsLeader() -> answers.respondEmpty(pulling); // The next pull is forwarded.
            case PullCheck.NoRoom(var why) -> pulling.exchange.reject(ResponseCode.SYSTEM_BUSY, why);
        }
    }

    private void serveAtOffset(PendingPull pulling, boolean first) {
        try {
            serveAtOffset(pulling, validation.verdict(pulling), first);
        } catch (ColdReadException cold) {
            load(pulling, ColdBatch.ofIndex(cold, tuning), first);
        }
    }

    private void serveAtOffset(PendingPull pulling, OffsetRule.Verdict verdict, boolean first) {
        switch (verdict) {
            case OffsetRule.Verdict.Here() -> read(pulling, first);
            case OffsetRule.Verdict.Later() -> await(pulling);
            case OffsetRule.Verdict.Moved(long offset)
            when offsets.answersWithoutLeader() -> answers.moved(pulling, offset);
            case OffsetRule.Verdict.Moved(long offset) -> moveIfLeading(pulling, offset);
            case OffsetRule.Verdict.AtLeader() -> redirect(pulling);
        }
    }

    private void moveToReset(PendingPull pulling, long offset, Runnable whenAdmitted) {
        int bytes = pulling.shrink() + QUORUM_WAIT_BYTES;
        if (!reserveOrReject(pulling, bytes)) return;
        pulling.exchange.whenEnded(() -> moving.release(bytes));
        whenAdmitted.run();
        offsets.readCommitted(pulling.exchange, () -> offset, safe -> answers.moved(pulling, safe));
    }

    private void moveIfLeading(PendingPull pulling, long offset) {
        int bytes = pulling.shrink() + QUORUM_WAIT_BYTES;
        if (!reserveOrReject(pulling, bytes)) return;
        replication.confirmLead(
                () -> {
                    moving.release(bytes);
                    pulling.exchange.guard(() -> move(pulling, offset));
                },
                () -> {
                    moving.release(bytes);
                    redirect(pulling);
                });
    }

    /// Reserves memory for a pull that waits to be moved. If there is none, rejects the pull and returns false.
    private boolean reserveOrReject(PendingPull pulling, int bytes) {
        boolean hasRoom = moving.admits(bytes);
        if (hasRoom) moving.reserve(bytes);
        else pulling.exchange.reject(ResponseCode.SYSTEM_BUSY, moving.reject());
        return hasRoom;
    }

    /// Tells the consumer to continue at `offset`, and counts the skipped messages as dropped. Nothing is counted
    /// for a group without registered members, because admin tools pull at arbitrary offsets without registering.
    private void move(PendingPull pulling, long offset) {
        var group = pulling.pull.group();
        if (groups.exists(group) && memberships.of(group) != null)
            drops.pullMoved(new GroupOffset(group, pulling.queue, pulling.scanFrom), memberships.isBroadcasting(group));
        answers.moved(pulling, offset);
    }

    private void read(PendingPull pulling, boolean first) {
        switch (answers.tryMessages(pulling)) {
            case Found.Answered() -> {}
            case Found.NoneMatched() -> {
                progress.scanned(pulling);
                boolean more = pulling.scanFrom < queues.range(pulling.queue).visible();
                if (more && pulling.mayContinue(maxScanned) && searching.hasRoom(0)) serveInNextStep(pulling, first);
                else if (first || more) answers.respondEmpty(pulling);
                else await(pulling);
            }
            case Found.Cold(var batch) -> load(pulling, batch, first);
            case Found.Archived(var why) -> awaitArchive(pulling, why);
            case Found.Unreadable() -> redirect(pulling);
        }
    }

    /// Serves the pull again after a load. A filter that has skipped cold messages for long reports its progress
    /// instead, which would be lost if the client timed out.
    private void load(PendingPull pulling, ColdBatch batch, boolean first) {
        long skipped = pulling.scanFrom - pulling.pull.queueOffset();
        boolean isSlow = clock.nanos() - pulling.exchange.request().arrivedNanos() >= ConsumerLoads.PATIENCE_NANOS;
        if (skipped >= maxScanned || (skipped > 0 && isSlow)) answers.respondUnread(pulling);
        else loading.park(pulling, batch, () -> serveAgain(pulling, first));
    }

    /// Parks the pull while its message is fetched from the archive, or rejects it with the reason if the message
    /// cannot be fetched.
    private void awaitArchive(PendingPull pulling, ArchivedRecordException why) {
        if (why.isBeingFetched()) polls.park(pulling, Math.max(later(REDIRECT_DELAY_NANOS), pulling.deadlineNanos));
        else pulling.exchange.reject(ResponseCode.SYSTEM_ERROR, String.valueOf(why.getMessage()));
    }

    /// Parks the pull until messages arrive. On a follower it waits only briefly if it was meant for the leader, or
    /// if new messages may not arrive here: the replica is still catching up, or was moved to another node.
    private void await(PendingPull pulling) {
        whenAllPulled.accept(pulling.pull.group(), pulling.queue);
        pulling.needsRedirect = !queues.isLeading() && (pulling.isForLeader() || !replication.hasCaughtUp());
        long soon = later(REDIRECT_DELAY_NANOS);
        boolean isCut = pulling.needsRedirect && pulling.deadlineNanos - soon > 0;
        polls.park(pulling, isCut ? soon : pulling.deadlineNanos);
    }

    private void redirect(PendingPull pulling) {
        pulling.needsRedirect = true;
        polls.park(pulling, Math.max(later(REDIRECT_DELAY_NANOS), pulling.deadlineNanos));
    }

    private void wake(QueueKey queue) {
        polls.wake(queue);
    }
}
