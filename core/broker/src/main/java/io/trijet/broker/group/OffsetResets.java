// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.ProgressForwarder.OffsetKey;
import io.trijet.cluster.BrokerMetric;
import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.dispatch.client.SharedMemberships;
import io.trijet.environment.Address;
import io.trijet.environment.MemoryAccount;
import io.trijet.environment.MemoryHolder;
import io.trijet.environment.Tunable;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.body.PendingReset;
import io.trijet.protocol.name.Names;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Enforces operators' offset resets against consumers that still have their old offsets. Owned by the shard's lane.
///
/// A reset is pending in the replicated state until a consumer has pulled from the new offset and committed from there
/// (or advanced without a commit), or a pop has visited the queue. Meanwhile the leader checks the queue's pulls and
/// commits with a `ResetGuard`. The guards are not replicated: a new leader starts again from the pending resets.
public final class OffsetResets implements Feature {
    /// The maximum number of `ResetGuard` instances that are checked for expiry each second.
    private static final Tunable MAX_SWEPT = new Tunable("OffsetResets.MAX_SWEPT", 2000, 1);
    /// The part of the shared memory budget that is left free for client registrations.
    private static final long HEADROOM_BYTES = 4 << 20;

    private static final PullCheck UNAFFECTED = new PullCheck.Unaffected();

    /// The effect of a reset on a pull request.
    public sealed interface PullCheck {
        record Unaffected() implements PullCheck {}

        /// The pull is consistent with the offset reset and may be served. The caller must record the
        /// response's next offset in `reader`.
        record Follows(ResetGuard.Reader reader) implements PullCheck {}

        /// The consumer must continue at `queueOffset`. The caller runs `whenAdmitted` unless it rejects the pull
        /// for lack of memory.
        record MoveTo(long queueOffset, Runnable whenAdmitted) implements PullCheck {}

        /// Only the leader can check the pull against the reset.
        record NeedsLeader() implements PullCheck {}

        record NoRoom(String why) implements PullCheck {}
    }

    private final ShardContext context;
    private final StateMachine machine;
    private final ShardLeadership leadership;
    private final ConsumeQueues queues;
    private final SharedMemberships memberships;
    private final SubscriptionGroups groups;
    private final MemoryAccount memory;
    private final SequencedMap<OffsetKey, ResetGuard> guards = new LinkedHashMap<>();
    private final List<BiConsumer<String, QueueKey>> listeners = new ArrayList<>();

    public OffsetResets(
            ShardContext context,
            StateMachine machine,
            ShardLeadership leadership,
            ConsumeQueues queues,
            SharedMemberships memberships,
            SubscriptionGroups groups) {
        this.context = context;
        this.machine = machine;
        this.leadership = leadership;
        this.queues = queues;
        this.memberships = memberships;
        this.groups = groups;
        memory = context.account(MemoryHolder.RESET_GUARDS);
    }

    /// Registers a listener that receives the group and the queue of each reset that this node logs.
    public void listen(BiConsumer<String, QueueKey> listener) {
        listeners.add(listener);
    }

    /// Called after an offset reset was proposed. Discards the pulls and commits tracked for any earlier reset of
    /// the queue, and notifies the listeners.
    void proposed(String group, QueueKey queue) {
        forget(new OffsetKey(group, queue));
        for (var listener : listeners) listener.accept(group, queue);
    }

    /// Returns true if the group consumes in broadcasting mode, and so does not use the offsets stored by the
    /// broker.
    boolean isBroadcasting(String group) {
        var members = memberships.of(group);
        return members != null && members.first().model() == MessageModel.BROADCASTING;
    }

    /// Returns true for a mirror's group. A mirror resumes after the last message that it copied, and commits
    /// offsets only to show its progress.
    private static boolean isMirror(String group) {
        return group.startsWith(Names.MIRROR_GROUP_PREFIX);
    }

    public PullCheck checkPull(Address client, String group, QueueKey queue, long queueOffset) {
        if (!isAffected(group, queue) || isMirror(group)) return UNAFFECTED;
        if (!leadership.isHere()) return isLeaderExpected() ? new PullCheck.NeedsLeader() : UNAFFECTED;
        var guard = guard(group, queue);
        if (guard == null) return new PullCheck.NoRoom(memory.reject());
        if (isBroadcasting(group)) return checkBroadcastPull(client, group, queue, guard);
        long now = context.clock().nanos();
        long start = start(group, queue);
        var reader = guard.reader(client, now);
        if (!guard.admitsPull(reader, queueOffset, start, now)) return new PullCheck.MoveTo(start, () -> {});
        if (guard.advancesUnopposed(reader, now)) confirm(group, queue, guard);
        return new PullCheck.Follows(reader);
    }

    /// Redirects each broadcasting consumer to the reset offset, once per connection. Such consumers store their
    /// offsets locally, so the broker cannot wait for a commit to show that they have moved.
    private PullCheck checkBroadcastPull(Address client, String group, QueueKey queue, ResetGuard guard) {
        if (guard.isConfirmed() || guard.hasMoved(client)) return UNAFFECTED;
        if (!hasRoom()) return new PullCheck.NoRoom(memory.reject());
        return new PullCheck.MoveTo(start(group, queue), () -> recordMove(client, group, queue, guard));
    }

    private void recordMove(Address client, String group, QueueKey queue, ResetGuard guard) {
        memory.reserve(ResetGuard.READER_BYTES);
        guard.move(client, context.clock().nanos());
        var members = memberships.of(group);
        if (memberships.isComplete() && members != null && members.ids().size() == 1) end(group, queue);
    }

    /// Returns false if an offset commit must be ignored because it may predate an offset reset. The first accepted
    /// commit completes a pending reset.
    public boolean admitsCommit(Address client, String group, QueueKey queue, long queueOffset) {
        if (!isAffected(group, queue) || isBroadcasting(group)) return true;
        if (isMirror(group)) return end(group, queue);
        var guard = guard(group, queue);
        long now = context.clock().nanos();
        if (guard == null || !guard.admitsCommit(guard.reader(client, now), queueOffset, start(group, queue), now)) {
            context.meter().add(BrokerMetric.RESET_COMMITS_IGNORED, 1);
            return false;
        }
        confirm(group, queue, guard);
        return true;
    }

    /// Called when a client queries the group's offset in the queue.
    void queried(Address client, String group, QueueKey queue) {
        var guard = isAffected(group, queue) && !isBroadcasting(group) ? guard(group, queue) : null;
        if (guard != null) guard.queried(guard.reader(client, context.clock().nanos()));
    }

    boolean needsPush(String group, QueueKey queue, boolean countsSilence) {
        var guard = guards.get(new OffsetKey(group, queue));
        return guard == null ? countsSilence : guard.needsPush(countsSilence);
    }

    /// Returns the group's pending resets in the topic. Only the leader knows whether a consumer has fetched since.
    List<PendingReset> pending(String group, String topic) {
        return machine.state().pendingResetsOf(group, topic).entrySet().stream()
                .map(reset -> new PendingReset(
                        topic, reset.getKey().queueId(), reset.getValue(), reason(group, reset.getKey())))
                .toList();
    }

    private PendingReset.Reason reason(String group, QueueKey queue) {
        if (isBroadcasting(group)) return PendingReset.Reason.BROADCASTING;
        if (isPaused(group)) return PendingReset.Reason.PAUSED;
        if (memberships.isComplete() && memberships.of(group) == null) return PendingReset.Reason.NO_CONSUMER;
        var guard = guards.get(new OffsetKey(group, queue));
        return guard != null && guard.isFetched() ? PendingReset.Reason.NOT_COMMITTED : PendingReset.Reason.NOT_FETCHED;
    }

    boolean isPaused(String group) {
        return !groups.config(group).consumeEnabled();
    }

    /// Returns false while the shard waits for an operator to appoint a leader. Followers then serve on a
    /// best-effort basis.
    private boolean isLeaderExpected() {
        return context.config().electsLeaders() || leadership.leader().isPresent();
    }

    private boolean isAffected(String group, QueueKey queue) {
        if (machine.state().pendingReset(group, queue).isPresent()) return true;
        var guard = guards.isEmpty() ? null : guards.get(new OffsetKey(group, queue));
        return guard != null
                && guard.isConfirmed()
                && !guard.isExpired(context.clock().nanos())
                && machine.offset(group, queue).isPresent();
    }

    /// Returns the group's offset, or the queue's minimum offset if retention has advanced beyond it.
    private long start(String group, QueueKey queue) {
        return Math.max(machine.offset(group, queue).orElseThrow(), queues.minOffset(queue));
    }

    /// Returns the guard that screens the queue's pulls and commits after an offset reset, creating it if needed.
    /// Returns null on a follower, or if there is no memory for it.
    private @Nullable ResetGuard guard(String group, QueueKey queue) {
        if (!leadership.isHere()) return null;
        return guards.computeIfAbsent(new OffsetKey(group, queue), key -> {
            if (!hasRoom()) return null;
            memory.reserve(ResetGuard.BYTES + nameBytes(key));
            return new ResetGuard(
                    machine.offset(group, queue).orElseThrow(), context.clock().nanos());
        });
    }

    private boolean hasRoom() {
        return memory.admits(0, HEADROOM_BYTES);
    }

    private void confirm(String group, QueueKey queue, ResetGuard guard) {
        if (!guard.isConfirmed() && end(group, queue))
            guard.confirm(context.clock().nanos());
    }

    private boolean end(String group, QueueKey queue) {
        return machine.propose(new StateChange.ResetTaken(group, queue), AppendListener.NOBODY);
    }

    @Override
    public void everySecond() {
        for (int left = Math.min(guards.size(), context.tuned(MAX_SWEPT)); left > 0; left--) {
            var next = guards.firstEntry();
            if (next.getValue().isExpired(context.clock().nanos())) expire(next.getKey(), next.getValue());
            else guards.putLast(next.getKey(), next.getValue());
        }
    }

    /// Stops tracking a queue's offset reset after a timeout. If a consumer has already moved to the new offset,
    /// also marks the reset as complete, so that the consumer is not moved again when it reconnects.
    private void expire(OffsetKey key, ResetGuard guard) {
        forget(key);
        if (guard.isFollowed()
                && machine.state().pendingReset(key.group(), key.queue()).isPresent()) end(key.group(), key.queue());
    }

    @Override
    public void leadership(Leadership changed) {
        rebuilt();
    }

    @Override
    public void rebuilt() {
        guards.clear();
        memory.set(0);
    }

    private void forget(OffsetKey key) {
        var guard = guards.remove(key);
        if (guard != null) memory.release(guard.bytes() + nameBytes(key));
    }

    private static int nameBytes(OffsetKey key) {
        return key.group().length() + key.queue().topic().length();
    }
}
