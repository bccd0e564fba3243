// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.LockRenewals.LockKey;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.Clock;
import io.trijet.environment.Tunable;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Appender;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateSizes;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.storage.Log;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Queue locks for ordered consumption, one client per queue (RocketMQ: `RebalanceLockManager`).
///
/// A lock's owner is broker state and is committed before the lock is granted; the time of its last renewal is known
/// only to the leader. A new leader treats every lock as renewed at the start of its leadership, so that the queue of a
/// live owner is not reassigned. Owned by the shard's lane.
public final class QueueLocks implements Feature {
    /// How long to wait for new locks to commit before responding with only those that the client already holds. A
    /// client closes its connection if it gets no response within a second.
    static final long COMMIT_TIMEOUT_NANOS = 700_000_000L;

    /// The maximum number of queues in one request.
    static final int MAX_AT_ONCE = 1024;

    /// The time without renewal after which a lock is deleted. It is well above the expiry, so that an owner that was
    /// only paused needs no new room in the state.
    private static final long ABANDONED_NANOS = 5 * LockRule.EXPIRY_NANOS;

    /// The number of locks that are checked for deletion each second.
    private static final Tunable SWEEP_STEP = new Tunable("QueueLocks.SWEEP_STEP", 1024, 1);

    private static final QueueKey BEFORE_ALL_QUEUES = new QueueKey("", 0);

    /// Parts of the shard that locks depend on and are stored with.
    public record Parts(
            Log log,
            Appender appender,
            Replication replication,
            ShardLeadership leadership,
            StateMachine machine,
            Supplier<? extends Catalog> catalog,
            BrokerTopics topics) {}

    private final ShardContext context;
    private final Parts parts;
    private final StateMachine machine;
    private final ShardLeadership leadership;
    private final Clock clock;
    private final LockRenewals renewals;
    /// The locks whose records are not committed yet, each with the number of its proposal.
    private final Map<LockKey, Long> uncommitted = new HashMap<>();
    private long inheritedEnd;
    private long proposals;
    /// The position after which the search for abandoned locks continues.
    private LockKey swept = new LockKey("", BEFORE_ALL_QUEUES);

    public QueueLocks(ShardContext context, Parts parts) {
        this.context = context;
        this.parts = parts;
        machine = parts.machine;
        leadership = parts.leadership;
        clock = context.clock();
        renewals = new LockRenewals(this::isLocked, context.tuning());
    }

    private int maxLocks() {
        return context.config().limits().count(Limit.MAX_QUEUE_LOCKS);
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(ConsumerRequest.LockQueues.class, this::lock);
        handlers.on(ConsumerRequest.UnlockQueues.class, this::unlock);
    }

    @Override
    public void leadership(Leadership leadership) {
        renewals.renewAll(clock.nanos());
        uncommitted.clear();
        inheritedEnd = parts.log.end();
    }

    @Override
    public void rebuilt() {
        uncommitted.clear();
    }

    /// Deletes abandoned locks. Otherwise they would count against the limits for ever, and every new leader would
    /// treat them as renewed.
    @Override
    public void everySecond() {
        if (!leadership.isHere() || parts.appender.isStalled()) return;
        nextAbandoned().forEach(this::release);
    }

    /// Advances the search by one step, and returns the abandoned locks that it passed, by group.
    private Map<String, List<QueueKey>> nextAbandoned() {
        var abandoned = new TreeMap<String, List<QueueKey>>();
        for (int left = context.tuned(SWEEP_STEP); left > 0; left--) {
            var queue = machine.state().lockedQueueAfter(swept.group(), swept.queue());
            if (queue == null) {
                var group = machine.state().lockingGroupAfter(swept.group());
                swept = new LockKey(group == null ? "" : group, BEFORE_ALL_QUEUES);
                if (group == null) break;
            } else {
                swept = new LockKey(swept.group(), queue);
                if (sinceRenewalNanos(swept) >= ABANDONED_NANOS)
                    abandoned
                            .computeIfAbsent(swept.group(), _ -> new ArrayList<>())
                            .add(queue);
            }
        }
        return abandoned;
    }

    private void lock(ConsumerRequest.LockQueues request, Exchange exchange) {
        var requested = request.queues();
        if (exchange.rejectIfPresent(ResponseCode.INVALID_PARAMETER, fault(requested))) return;
        if (!leadership.isHere()) {
            // Only the leader knows when a lock was last renewed.
            exchange.answer(leadership.notLeader());
            return;
        }
        parts.replication.confirmLead(
                () -> exchange.guard(() -> lockHere(requested, exchange)),
                () -> exchange.abandon("leadership was lost before queues were locked"));
    }

    private static Optional<String> fault(QueueLockRequest requested) {
        if (requested.queues().size() > MAX_AT_ONCE)
            return Optional.of(requested.queues().size() + " queues in one request; at most " + MAX_AT_ONCE
                    + " can be locked at once: request the others separately");
        return NameRules.validateClientId(requested.clientId());
    }

    /// Locks the queues. Called once leadership is confirmed, so no other node can have granted them.
    private void lockHere(QueueLockRequest requested, Exchange exchange) {
        if (!leadership.isHere()) {
            exchange.abandon("leadership is being transferred");
            return;
        }
        if (parts.catalog.get().group(requested.group()) == null) {
            exchange.reject(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "group does not exist: " + requested.group());
            return;
        }
        var held = new ArrayList<MessageQueue>();
        var wanted = new ArrayList<MessageQueue>();
        for (var queue : new LinkedHashSet<>(requested.queues())) {
            if (!exists(queue)) continue;
            var key = new LockKey(requested.group(), key(queue));
            switch (LockRule.decide(owner(key), requested.clientId(), sinceRenewalNanos(key))) {
                case RENEW -> (isSafe(key) ? held : wanted).add(queue);
                case TAKE -> wanted.add(queue);
                case REFUSE -> {}
            }
        }
        renew(requested.group(), held);
        if (parts.appender.isStalled()) {
            // Propose nothing: proposals outlive their responses, so a retrying client would pile them up.
            exchange.answer(locked(held));
            return;
        }
        var taken = withinLimits(requested, wanted);
        if (!taken.isEmpty()) take(requested, held, taken, exchange);
        else if (wanted.isEmpty() || !held.isEmpty()) exchange.answer(locked(held));
        else exchange.reject(ResponseCode.SYSTEM_BUSY, reject());
    }

    private String reject() {
        if (machine.state().lockCount() < maxLocks()) return machine.admission().reject();
        return "the maximum of " + maxLocks() + " locked queues is reached: max-queue-locks";
    }

    /// Returns the wanted queues that fit within the lock count and memory limits. Only a queue without an owner
    /// needs room.
    private List<MessageQueue> withinLimits(QueueLockRequest requested, List<MessageQueue> wanted) {
        int room = maxLocks() - machine.state().lockCount();
        long freeBytes = machine.admission().freeBytes();
        var fitting = new ArrayList<MessageQueue>();
        for (var queue : wanted) {
            if (owner(new LockKey(requested.group(), key(queue))) == null) {
                freeBytes -= StateSizes.lock(queue.topic(), requested.clientId());
                if (room-- <= 0 || freeBytes < 0) continue;
            }
            fitting.add(queue);
        }
        return fitting;
    }

    private void take(
            QueueLockRequest requested, List<MessageQueue> held, List<MessageQueue> wanted, Exchange exchange) {
        var change = new StateChange.QueuesLocked(
                requested.group(),
                requested.clientId(),
                wanted.stream().map(QueueLocks::key).toList());
        long proposal = ++proposals;
        boolean proposed = machine.propose(
                change, outcome -> onLockOutcome(outcome, requested.group(), held, wanted, proposal, exchange));
        assert proposed : "a leader proposes";
        renew(requested.group(), wanted);
        for (var queue : wanted) uncommitted.put(new LockKey(requested.group(), key(queue)), proposal);
        context.after(COMMIT_TIMEOUT_NANOS, () -> {
            if (!exchange.isAnswered()) exchange.answer(locked(held));
        });
    }

    private void onLockOutcome(
            AppendOutcome outcome,
            String group,
            List<MessageQueue> held,
            List<MessageQueue> wanted,
            long proposal,
            Exchange exchange) {
        switch (outcome) {
            case SAFE -> {
                for (var queue : wanted) uncommitted.remove(new LockKey(group, key(queue)), proposal);
                var all = new ArrayList<>(held);
                all.addAll(wanted);
                if (!exchange.isAnswered()) exchange.answer(locked(all));
            }
            case NO_REPLICA, REPLICA_TIMEOUT, FLUSH_TIMEOUT -> {
                context.meter().add(BrokerMetric.LOCKS_UNSAFE, 1);
                if (!exchange.isAnswered()) exchange.answer(locked(held));
            }
            case UNKNOWN -> {
                if (!exchange.isAnswered()) exchange.abandon("leadership was lost while queues were being locked");
            }
        }
    }

    /// Releases locks without waiting for the commit: a lost unlock only makes the next owner wait for the expiry.
    private void unlock(ConsumerRequest.UnlockQueues request, Exchange exchange) {
        var requested = request.queues();
        if (exchange.rejectIfPresent(ResponseCode.INVALID_PARAMETER, fault(requested))) return;
        var owned = requested.queues().stream()
                .distinct()
                .filter(queue -> queue.brokerName().equals(context.name()))
                .map(QueueLocks::key)
                .filter(queue -> requested.clientId().equals(owner(new LockKey(requested.group(), queue))))
                .toList();
        if (owned.isEmpty() || release(requested.group(), owned)) exchange.answer(Response.ok());
        else exchange.answer(leadership.notLeader());
    }

    /// Deletes the locks. Returns false, with no effect, if this node is not the leader.
    private boolean release(String group, List<QueueKey> queues) {
        if (!machine.propose(new StateChange.QueuesUnlocked(group, queues), AppendListener.NOBODY)) return false;
        for (var queue : queues) {
            renewals.forget(new LockKey(group, queue));
            uncommitted.remove(new LockKey(group, queue));
        }
        return true;
    }

    /// Returns true if a member of the group holds an unexpired lock on this shard (RocketMQ: `isLockAllExpired`).
    public boolean isConsumedInOrder(String group) {
        for (var queue : machine.state().lockedQueues(group))
            if (sinceRenewalNanos(new LockKey(group, queue)) < LockRule.EXPIRY_NANOS) return true;
        return false;
    }

    private boolean exists(MessageQueue queue) {
        var topic = parts.topics.find(queue.topic());
        return queue.brokerName().equals(context.name())
                && topic != null
                && queue.queueId() >= 0
                && queue.queueId() < topic.readQueues();
    }

    private @Nullable String owner(LockKey key) {
        return machine.state().lockOwner(key.group(), key.queue());
    }

    private boolean isLocked(LockKey key) {
        return owner(key) != null;
    }

    private boolean isSafe(LockKey key) {
        return parts.replication.safeEnd() >= inheritedEnd && !uncommitted.containsKey(key);
    }

    private long sinceRenewalNanos(LockKey key) {
        return clock.nanos() - renewals.lastNanos(key);
    }

    /// Renews the locks. The entries share the catalog's name strings, so their size does not depend on name
    /// length.
    private void renew(String group, List<MessageQueue> queues) {
        long now = clock.nanos();
        var known = parts.catalog.get().group(group);
        for (var queue : queues) {
            var topic = parts.topics.find(queue.topic());
            var key = topic == null ? key(queue) : new QueueKey(topic.name(), queue.queueId());
            renewals.renew(new LockKey(known == null ? group : known.name(), key), now);
        }
    }

    private static QueueKey key(MessageQueue queue) {
        return new QueueKey(queue.topic(), queue.queueId());
    }

    private static Response locked(List<MessageQueue> queues) {
        return Response.ok(new LockedQueues(queues).encode());
    }
}
