// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.group;

import io.trijet.broker.group.LockRenewals.LockKey;
import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.protocol.ConsumerRequest;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.LockedQueues;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.body.QueueLockRequest;
import io.trijet.protocol.name.Language;
import io.trijet.replication.FeatureLevel;
import io.trijet.replication.Leadership;
import io.trijet.replication.Replication;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.shard.append.Appender;
import io.trijet.shard.append.Write;
import io.trijet.shard.append.WriteResult;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.request.Completion;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.QueueLock;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Queue locks for ordered consumption, one client per queue (RocketMQ: `RebalanceLockManager`).
///
/// A lock's owner is broker state and is committed before the lock is granted. `LockAges` knows how long ago a lock was
/// renewed, and `LockRule` decides when it expires. Owned by the shard's lane.
public final class QueueLocks implements Feature {
    /// How long to wait for new locks to commit before responding with only those that the client already holds. A
    /// client closes its connection if it gets no response within a second.
    static final long COMMIT_TIMEOUT_NANOS = 700_000_000L;

    /// The maximum number of queues in one request.
    static final int MAX_AT_ONCE = 1024;

    /// Parts of the shard that locks depend on and are stored with.
    public record Parts(
            Log log,
            Appender appender,
            Replication replication,
            ShardLeadership leadership,
            StateMachine machine,
            Supplier<? extends Catalog> catalog,
            BrokerTopics topics,
            FeatureLevel level) {}

    private final ShardContext context;
    private final Parts parts;
    private final StateMachine machine;
    private final ShardLeadership leadership;
    private final LockAges ages;
    private final LockSweep sweep;
    private final LockWaiters waiters;
    /// The locks whose records are not committed yet, each with the number of its proposal.
    private final Map<LockKey, Long> uncommitted = new HashMap<>();
    private long inheritedEnd;
    private long proposals;

    public QueueLocks(ShardContext context, Parts parts, LockAges ages, ClientOutbox outbox) {
        this.context = context;
        this.parts = parts;
        this.ages = ages;
        machine = parts.machine;
        leadership = parts.leadership;
        waiters = new LockWaiters(context, outbox, this::notifiesChanges);
        sweep = new LockSweep(context, parts, ages, waiters, this::release);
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
        ages.onLeadership();
        waiters.onLeadership();
        sweep.onLeadership();
        uncommitted.clear();
        inheritedEnd = parts.log.end();
    }

    @Override
    public void rebuilt() {
        uncommitted.clear();
    }

    @Override
    public void everySecond() {
        ages.watchForOutage();
        if (leadership.isHere()) sweep.begin();
    }

    private void lock(ConsumerRequest.LockQueues request, Exchange exchange) {
        var requested = request.queues();
        if (exchange.rejectIfPresent(rejection(requested))) return;
        if (!leadership.isHere()) {
            // Only the leader knows when a lock was last renewed.
            exchange.answer(leadership.notLeader());
            return;
        }
        exchange.await(
                parts.replication::confirmLead, () -> lockHere(requested, exchange), () -> passOn(requested, exchange));
    }

    /// Passes a request to the next leader, because its client may not ask again for 20 s.
    private void passOn(QueueLockRequest requested, Exchange exchange) {
        // This node learns of the loss of its leadership within the current task.
        context.lane().post(() -> {
            if (exchange.isAnswered()) return;
            if (leadership.isHere()) exchange.abandon("leadership was lost while queues were being locked");
            else exchange.reroute(requested.encode());
        });
    }

    private static Optional<Response> rejection(QueueLockRequest requested) {
        if (requested.queues().size() > MAX_AT_ONCE)
            return Optional.of(Response.reject(
                    ResponseCode.INVALID_PARAMETER,
                    requested.queues().size() + " queues in one request; at most " + MAX_AT_ONCE
                            + " can be locked at once: request the others separately"));
        return NameRules.validateClientId(requested.clientId()).map(Response::invalid);
    }

    /// Locks the queues. Called once leadership is confirmed, so no other node can have granted them.
    private void lockHere(QueueLockRequest requested, Exchange exchange) {
        if (!leadership.isHere()) {
            passOn(requested, exchange);
            return;
        }
        if (parts.catalog.get().group(requested.group()) == null) {
            exchange.reject(ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "group does not exist: " + requested.group());
            return;
        }
        ages.watchForOutage();
        var granted = new QueueLock(requested.clientId(), mayOverrun(exchange), null);
        var held = new ArrayList<MessageQueue>();
        var wanted = new ArrayList<MessageQueue>();
        for (var queue : new LinkedHashSet<>(requested.queues())) {
            if (!exists(queue)) continue;
            var key = sharedKey(requested.group(), queue);
            var lock = lockOf(key);
            if (lock != null && lock.owner().equals(granted.owner())) {
                ages.renew(key);
                // A lock that is logged as overdue is not equal, and so is logged again before it is granted.
                (lock.equals(granted) && isSafe(key) ? held : wanted).add(queue);
            } else if (isFree(key)) wanted.add(queue);
            else waiters.add(key, granted.owner());
        }
        if (parts.appender.isStalled()) {
            // Propose nothing: proposals outlive their responses, so a retrying client would pile them up.
            exchange.answer(locked(held));
            return;
        }
        var taken = withinLimits(requested, wanted);
        if (!taken.isEmpty()) take(requested, granted, held, taken, exchange);
        else if (wanted.isEmpty() || !held.isEmpty()) exchange.answer(locked(held));
        else exchange.reject(ResponseCode.SYSTEM_BUSY, reject());
    }

    /// Returns true for the C++ client, which checks its lock once before a run of messages, not before each one.
    private boolean mayOverrun(Exchange exchange) {
        return parts.level.current() >= FeatureLevel.LOCK_AGES
                && exchange.request().format().language() == Language.CPP;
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
            QueueLockRequest requested,
            QueueLock lock,
            List<MessageQueue> held,
            List<MessageQueue> wanted,
            Exchange exchange) {
        var group = requested.group();
        var change = new StateChange.QueuesLocked(
                group, lock, wanted.stream().map(QueueLocks::key).toList());
        long proposal = ++proposals;
        var keys = wanted.stream().map(queue -> sharedKey(group, queue)).toList();
        // These come first, so that not even an exception leaves a lock that looks committed or expired.
        ages.take(keys.stream().filter(key -> !lock.owner().equals(owner(key))).toList());
        for (var key : keys) uncommitted.put(key, proposal);
        boolean proposed = machine.propose(
                change,
                outcome -> exchange.guard(() -> onLockOutcome(outcome, requested, held, wanted, proposal, exchange)));
        assert proposed : "a leader proposes";
        exchange.expireAfter(COMMIT_TIMEOUT_NANOS, () -> exchange.answer(locked(held)));
    }

    private void onLockOutcome(
            AppendOutcome outcome,
            QueueLockRequest requested,
            List<MessageQueue> held,
            List<MessageQueue> wanted,
            long proposal,
            Exchange exchange) {
        switch (Write.QUEUE_LOCK.resultOf(outcome)) {
            case WriteResult.Succeeded _ -> {
                for (var queue : wanted) uncommitted.remove(new LockKey(requested.group(), key(queue)), proposal);
                var all = new ArrayList<>(held);
                all.addAll(wanted);
                if (!exchange.isAnswered()) exchange.answer(locked(all));
            }
            case WriteResult.Uncommitted _ -> {
                context.meter().add(BrokerMetric.LOCKS_UNSAFE, 1);
                if (!exchange.isAnswered()) exchange.answer(locked(held));
            }
            case WriteResult.Unknown _ -> passOn(requested, exchange);
        }
    }

    /// Releases locks, and responds once that is stored, so that a forwarding node repeats an unlock which a leader
    /// change has lost.
    private void unlock(ConsumerRequest.UnlockQueues request, Exchange exchange) {
        var requested = request.queues();
        if (exchange.rejectIfPresent(rejection(requested))) return;
        boolean isUnregistered =
                "true".equals(exchange.request().fields().get(ConsumerRequest.UnlockQueues.UNREGISTERED));
        var owned = isUnregistered ? leftBehind(requested) : owned(requested);
        if (owned.isEmpty()) exchange.answer(Response.ok());
        else if (!leadership.isHere()) exchange.answer(leadership.notLeader());
        else if (parts.appender.isStalled()) {
            release(requested.group(), owned);
            exchange.answer(Response.ok());
        } else {
            var completion = new Completion(Write.QUEUE_UNLOCK, exchange, () -> exchange.answer(Response.ok()));
            release(requested.group(), owned, completion);
        }
    }

    private List<QueueKey> owned(QueueLockRequest requested) {
        return requested.queues().stream()
                .distinct()
                .filter(queue -> queue.brokerName().equals(context.name()))
                .map(QueueLocks::key)
                .filter(queue -> requested.clientId().equals(owner(new LockKey(requested.group(), queue))))
                .toList();
    }

    /// Returns the locks of a client that has unregistered. Omits those that a new client with the same id may be
    /// using: all if the id is registered, and otherwise those that were renewed since.
    private List<QueueKey> leftBehind(QueueLockRequest requested) {
        if (ages.isRegistered(requested.group(), requested.clientId())) return List.of();
        return machine.state().locks().of(requested.group()).entrySet().stream()
                .filter(each -> each.getValue().owner().equals(requested.clientId()))
                .map(Map.Entry::getKey)
                .filter(queue ->
                        !ages.wasRenewedWithin(new LockKey(requested.group(), queue), UnregisteredOwners.DELAY_MILLIS))
                .toList();
    }

    private void release(String group, List<QueueKey> queues) {
        release(group, queues, AppendListener.NOBODY);
    }

    private void release(String group, List<QueueKey> queues, AppendListener whenKnown) {
        boolean proposed = machine.propose(new StateChange.QueuesUnlocked(group, queues), whenKnown);
        assert proposed : "a leader proposes";
        for (var queue : queues) {
            var key = new LockKey(group, queue);
            ages.forget(key);
            uncommitted.remove(key);
            waiters.onFree(key);
        }
    }

    /// Returns true if a member of the group holds an unexpired lock on this shard (RocketMQ: `isLockAllExpired`).
    public boolean isConsumedInOrder(String group) {
        for (var queue : machine.state().lockedQueues(group)) if (!isFree(new LockKey(group, queue))) return true;
        return false;
    }

    private boolean notifiesChanges(String group) {
        var config = parts.catalog.get().group(group);
        return config != null && config.notifiesChanges();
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

    private @Nullable QueueLock lockOf(LockKey key) {
        return machine.state().locks().get(key.group(), key.queue());
    }

    private boolean isFree(LockKey key) {
        var lock = lockOf(key);
        return lock == null || ages.untilExpiryMillis(key, lock) == 0;
    }

    private boolean isSafe(LockKey key) {
        return parts.replication.safeEnd() >= inheritedEnd && !uncommitted.containsKey(key);
    }

    /// Returns a key that shares the catalog's name strings, so that its size does not depend on name length.
    private LockKey sharedKey(String group, MessageQueue queue) {
        var known = parts.catalog.get().group(group);
        var topic = parts.topics.find(queue.topic());
        return new LockKey(
                known == null ? group : known.name(),
                topic == null ? key(queue) : new QueueKey(topic.name(), queue.queueId()));
    }

    private static QueueKey key(MessageQueue queue) {
        return new QueueKey(queue.topic(), queue.queueId());
    }

    private static Response locked(List<MessageQueue> queues) {
        return Response.ok(new LockedQueues(queues).encode());
    }
}
