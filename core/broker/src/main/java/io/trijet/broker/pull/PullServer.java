// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pull;

import io.trijet.broker.group.ConsumerOffsets;
import io.trijet.broker.group.OffsetResets;
import io.trijet.broker.group.OffsetResets.PullCheck;
import io.trijet.broker.pull.PullAnswers.Found;
import io.trijet.cluster.config.Limit;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Clock;
import io.trijet.environment.Tuning;
import io.trijet.protocol.ResponseCode;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.DropRecorder;
import io.trijet.shard.request.WaitReason;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.ArchivedRecordException;
import java.util.function.BiConsumer;

/// Takes an admitted pull to its response: returns messages, moves the consumer to another offset or replica, or lets
/// the pull wait. Owned by the shard's lane.
final class PullServer {
    /// The granularity to which deadlines are rounded up, so that many pulls share one timer.
    private static final long TICK_NANOS = 10_000_000L;
    /// The delay before a consumer is redirected to another replica. It keeps a consumer that has no route to that
    /// replica yet from retrying in a tight loop.
    private static final long REDIRECT_DELAY_NANOS = 1_000_000_000L;

    /// An estimate of what a pull holds while it waits for a quorum: its callbacks and its place in the log's queue.
    private static final int QUORUM_WAIT_BYTES = 512;

    /// Checks again whether a pull that has waited is allowed, and if so passes it to `serve`.
    interface Resumption {
        void resume(PendingPull pulling, boolean first);
    }

    private final int maxScanned;
    private final SubscriptionGroups groups;
    private final SharedMemberships memberships;
    private final ConsumerOffsets offsets;
    private final OffsetResets resets;
    private final BiConsumer<String, QueueKey> whenAllPulled;
    private final DropRecorder drops;
    private final Replication replication;
    private final PullValidation validation;
    private final PullableQueues queues;
    private final FilterProgress progress;
    private final PullAnswers answers;
    private final Clock clock;
    private final Tuning tuning;
    private final Resumption resumption;
    private final LongPolls polls;
    private final ColdPulls loading;

    PullServer(
            ShardContext context,
            PullHandler.Consumers consumers,
            Replication replication,
            PullValidation validation,
            FilterProgress progress,
            PullAnswers answers,
            SummedGauges gauges,
            Resumption resumption) {
        this.replication = replication;
        this.validation = validation;
        this.progress = progress;
        this.answers = answers;
        this.resumption = resumption;
        maxScanned = context.config().limits().count(Limit.MAX_PULL_SCANNED);
        groups = consumers.groups();
        memberships = consumers.memberships();
        offsets = consumers.offsets();
        resets = consumers.resets();
        whenAllPulled = consumers.whenAllPulled();
        drops = consumers.drops();
        queues = validation.queues();
        clock = context.clock();
        tuning = context.tuning();
        polls = new LongPolls(context, answers, gauges, this::serveWoken);
        loading = new ColdPulls(context, answers);
    }

    LongPolls polls() {
        return polls;
    }

    /// Responds to all waiting pulls, and holds no further long polls.
    void drain() {
        polls.drain();
        loading.drain();
    }

    /// Returns the deadline of a wait that begins now and takes `nanos`.
    static long later(Clock clock, long nanos) {
        return Math.ceilDiv(clock.nanos() + nanos, TICK_NANOS) * TICK_NANOS;
    }

    private void serveWoken(PendingPull pulling) {
        if (pulling.rules.filter().isEmpty()) resumption.resume(pulling, false);
        // An SQL filter reads the messages themselves, so each such pull gets its own step.
        else serveInNextStep(pulling, false);
    }

    /// Yields the lane. A pull that has no room to wait reports how far it has come instead.
    private void serveInNextStep(PendingPull pulling, boolean first) {
        var exchange = pulling.shrunk();
        if (exchange.admit(WaitReason.MESSAGES, 0).isPresent()) answers.respondEmpty(pulling);
        else exchange.yieldThen(() -> resumption.resume(pulling, first));
    }

    /// Serves a pull, applying any offset reset. `first` is true if the pull has not waited yet. Such a pull
    /// returns at once if its filter skips all messages, so that the consumer can commit its progress.
    void serve(PendingPull pulling, boolean first) {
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
        var cold = ColdBatch.ofIndex(() -> serveAtOffset(pulling, validation.verdict(pulling), first), tuning);
        if (cold.isPresent()) load(pulling, cold.get(), first);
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
        if (isRejectedForMemory(pulling)) return;
        whenAdmitted.run();
        offsets.readCommitted(pulling.exchange, () -> offset, safe -> answers.moved(pulling, safe));
    }

    private void moveIfLeading(PendingPull pulling, long offset) {
        if (isRejectedForMemory(pulling)) return;
        pulling.exchange.await(replication::confirmLead, () -> move(pulling, offset), () -> redirect(pulling));
    }

    /// Rejects a pull that has no room to wait for a quorum, and returns true if so.
    private static boolean isRejectedForMemory(PendingPull pulling) {
        var exchange = pulling.shrunk();
        return exchange.rejectIfPresent(exchange.admit(WaitReason.OFFSET_MOVE, QUORUM_WAIT_BYTES));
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
                if (more && pulling.mayContinue(maxScanned)) serveInNextStep(pulling, first);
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
        else loading.park(pulling, batch, () -> resumption.resume(pulling, first));
    }

    /// Parks the pull while its message is fetched from the archive, or rejects it with the reason if the message
    /// cannot be fetched.
    private void awaitArchive(PendingPull pulling, ArchivedRecordException why) {
        if (why.isBeingFetched())
            polls.park(pulling, Math.max(later(clock, REDIRECT_DELAY_NANOS), pulling.deadlineNanos));
        else pulling.exchange.reject(ResponseCode.SYSTEM_ERROR, String.valueOf(why.getMessage()));
    }

    /// Parks the pull until messages arrive. On a follower it waits only briefly if it was meant for the leader, or
    /// if new messages may not arrive here: the replica is still catching up, or was moved to another node.
    private void await(PendingPull pulling) {
        whenAllPulled.accept(pulling.pull.group(), pulling.queue);
        pulling.needsRedirect = !queues.isLeading() && (pulling.isForLeader() || !replication.hasCaughtUp());
        long soon = later(clock, REDIRECT_DELAY_NANOS);
        boolean isCut = pulling.needsRedirect && pulling.deadlineNanos - soon > 0;
        polls.park(pulling, isCut ? soon : pulling.deadlineNanos);
    }

    private void redirect(PendingPull pulling) {
        pulling.needsRedirect = true;
        polls.park(pulling, Math.max(later(clock, REDIRECT_DELAY_NANOS), pulling.deadlineNanos));
    }
}
