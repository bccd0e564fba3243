// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.controller.group.SubscriptionGroups;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.shard.ShardContext;
import io.trijet.shard.account.UnfinishedDeliveries;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.QueueDeliveries;
import io.trijet.shard.state.RetryQueues;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.storage.index.QueueEntry;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.record.CorruptRecordException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Ends the deliveries of messages that will not be popped again: those that have used up their group's retries are
/// dead-lettered, and those of a group that has switched to pulling go to its retry topic.
///
/// Owned by the shard's lane. The copy is stored as if a consumer had sent the message back, and then the delivery
/// ends. If the leader fails between the two steps, the next one stores the copy again: a message may be duplicated,
/// but is never lost. One turn of the lane copies one message. A message for which there is no capacity here stays due,
/// and a later pop or pull submits it again.
final class DeadDeliveries {
    private static final Logger logger = LoggerFactory.getLogger(DeadDeliveries.class);
    /// The delay level that sends a message straight to the dead-letter topic.
    private static final int DEAD_LETTER_LEVEL = -1;
    /// The delay level that lets the broker choose the delay.
    private static final int DEFAULT_LEVEL = 0;

    /// The minimum interval between warnings. Under overload, every pop would otherwise log one per message.
    private static final long WARNING_INTERVAL_NANOS = 60_000_000_000L;
    /// The backoff while too many appends are unacknowledged.
    private static final long BUSY_PAUSE_NANOS = 5_000_000L;
    /// The pause after a rejected copy, for each unacknowledged message of the shard. Every pause costs a record,
    /// so this limits their rate.
    private static final long PAUSE_MILLIS_PER_MESSAGE = 100;

    private static final long MIN_PAUSE_MILLIS = 1_000;
    private static final long MAX_PAUSE_MILLIS = 600_000;

    /// The maximum number of messages that wait to be copied to a retry or dead-letter topic.
    private static final Tunable MAX_QUEUED = new Tunable("DeadDeliveries.MAX_QUEUED", 4096, 1);
    /// The maximum number of message copies that are not committed yet.
    private static final Tunable MAX_IN_FLIGHT = new Tunable("DeadDeliveries.MAX_IN_FLIGHT", 16, 1);
    /// The maximum number of expired POP deliveries per queue that are moved to the retry topic at a time.
    private static final Tunable MAX_DUE = new Tunable("DeadDeliveries.MAX_DUE", 16, 1);
    /// The maximum number of queued messages that are loaded into the page cache in parallel.
    private static final Tunable MAX_LOADED = new Tunable("DeadDeliveries.MAX_LOADED", 32, 1);

    /// A message to copy to a retry or dead-letter topic, with the pop time from its receipt handle.
    private record Copy(GroupOffset message, long poppedMillis, int delayLevel) {}

    private final ShardContext context;
    private final PopParts parts;
    private final SubscriptionGroups groups;
    private final UnfinishedDeliveries unfinished;
    private final Consumer<GroupOffset> whenEnded;
    /// The messages whose copies to a retry or dead-letter topic are queued or in flight.
    private final Set<GroupOffset> sentBack = new HashSet<>();

    private final ArrayDeque<Copy> queued = new ArrayDeque<>();
    private final Job copying;
    private long nextWarningNanos;

    DeadDeliveries(ShardContext context, PopParts parts, SubscriptionGroups groups, Consumer<GroupOffset> whenEnded) {
        this.context = context;
        this.parts = parts;
        this.groups = groups;
        unfinished = new UnfinishedDeliveries(parts.machine(), parts.queues(), context.meter());
        this.whenEnded = whenEnded;
        nextWarningNanos = context.clock().nanos();
        copying = Job.inEach(parts.leadership()::termScope, "copying popped messages", ReadPriority.CLIENT, this::step);
    }

    /// Returns true if the delivery was the last attempt. A message gets one attempt plus the group's
    /// `retryMaxTimes` retries.
    boolean isLast(String group, Delivery delivery) {
        return delivery.usedAttempts() > Math.max(0, groups.config(group).maxRetries());
    }

    void deadLetter(String group, QueueKey queue, Delivery delivery) {
        sendBack(group, queue, delivery, DEAD_LETTER_LEVEL);
    }

    /// Moves popped messages whose invisible time has expired to the group's retry topic, so that pull consumers
    /// receive them. Covers the given queue, and the topic's messages that were popped from retry queues. Messages
    /// without retries left are dead-lettered.
    void retryDue(String group, QueueKey queue) {
        var all = parts.machine().state().deliveriesOf(group);
        if (all.isEmpty()) return;
        retryDue(group, queue, parts.machine().state().deliveries(group, queue));
        all.subMap(RetryQueues.alias(queue.topic(), 0), new QueueKey(queue.topic(), Integer.MAX_VALUE))
                .forEach((alias, given) -> retryDue(group, alias, given));
    }

    private void retryDue(String group, QueueKey queue, QueueDeliveries given) {
        for (var delivery : PopRules.expired(given, parts.timers().clock().wallMillis(), context.tuned(MAX_DUE)))
            sendBack(group, queue, delivery, isLast(group, delivery) ? DEAD_LETTER_LEVEL : DEFAULT_LEVEL);
    }

    private void sendBack(String group, QueueKey queue, Delivery delivery, int delayLevel) {
        for (long at = delivery.firstOffset(); at < delivery.end() && queued.size() < context.tuned(MAX_QUEUED); at++) {
            var message = new GroupOffset(group, queue, at);
            if (delivery.contains(at) && sentBack.add(message))
                queued.add(new Copy(message, delivery.poppedMillis(), delayLevel));
        }
        scheduleStep();
    }

    private void scheduleStep() {
        if (mayCopy() && !copying.isActive()) copying.wake();
    }

    private boolean mayCopy() {
        return !queued.isEmpty() && sentBack.size() - queued.size() < context.tuned(MAX_IN_FLIGHT);
    }

    private Job.Next step() throws ColdReadException, IOException {
        // A busy leader would reject the whole queue, after reading each message.
        if (!parts.pending().hasRoom(0)) return new Job.Next.At(context.clock().nanos() + BUSY_PAUSE_NANOS);
        var copy = queued.element();
        boolean isDue = stillDue(copy).isPresent();
        var entry = isDue ? findCached(copy) : Optional.<QueueEntry>empty();
        queued.remove();
        if (isDue) sendBack(copy, entry);
        else sentBack.remove(copy.message);
        return mayCopy() ? Job.Next.MORE : Job.Next.DONE;
    }

    /// Returns the delivery of a queued message if it must still be copied. Meanwhile the message may have been
    /// acknowledged or had its invisible time extended, or this node may have lost leadership.
    private Optional<Delivery> stillDue(Copy copy) {
        var message = copy.message;
        var delivery = parts.machine()
                .state()
                .deliveries(message.group(), message.queue())
                .of(message.queueOffset());
        return Optional.ofNullable(delivery)
                .filter(found -> parts.leadership().isHere()
                        && found.poppedMillis() == copy.poppedMillis
                        && PopRules.isExpired(found, parts.timers().clock().wallMillis()));
    }

    private void sendBack(Copy copy, Optional<QueueEntry> entry) {
        var message = copy.message;
        var stored = RetryQueues.stored(message.group(), message.queue());
        if (entry.isEmpty()) {
            boolean isDeleted = message.queueOffset() < parts.queues().minOffset(stored);
            sentBack.remove(message); // If it is not known to be committed yet, the next pop retries.
            if (isDeleted && unfinished.end(List.of(message))) whenEnded.accept(message);
            return;
        }
        var request = new Request.SendBack(
                parts.writer().physicalOffset(entry.get().position()),
                message.group(),
                copy.delayLevel,
                Optional.of(message.queue().topic()),
                OptionalInt.empty());
        parts.router().submit(request, context.number(), context.lane(), result -> {
            sentBack(copy, result);
            scheduleStep();
        });
    }

    private void sentBack(Copy copy, Result result) {
        var message = copy.message;
        if (result.code() == ResponseCode.SUCCESS) {
            end(message);
            return;
        }
        if (result.code() == ResponseCode.MESSAGE_ILLEGAL && copy.delayLevel != DEAD_LETTER_LEVEL) {
            // The retry will never fit, but a dead letter needs fewer properties.
            queued.add(new Copy(message, copy.poppedMillis, DEAD_LETTER_LEVEL));
            return;
        }
        sentBack.remove(message); // A later pop tries again.
        if (result.code() != ResponseCode.SYSTEM_BUSY) stillDue(copy).ifPresent(due -> postpone(message, due));
        long now = context.clock().nanos();
        if (now - nextWarningNanos < 0) return;
        nextWarningNanos = now + WARNING_INTERVAL_NANOS;
        logger.warn("a failed popped message cannot be sent back yet: {} answer={}", message, result.remark());
    }

    /// Makes a delivery invisible again once the copy of its last message is rejected. A pop examines only the
    /// deliveries that have been due longest, so those that stayed due would hide the queue's other retries. An
    /// ordered queue is blocked in any case, and a pause would only prolong that.
    private void postpone(GroupOffset message, Delivery due) {
        boolean isOrdered =
                groups.config(message.group()).orderly() || !due.attemptId().isEmpty();
        if (isOrdered || message.queueOffset() != due.end() - 1) return;
        long pauseMillis = PAUSE_MILLIS_PER_MESSAGE * parts.machine().state().invisibleCount();
        long dueMillis =
                parts.timers().clock().wallMillis() + Math.clamp(pauseMillis, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
        var later =
                new Delivery(due.firstOffset(), due.pending(), due.usedAttempts(), due.poppedMillis(), dueMillis, "");
        var change =
                new StateChange.InvisibleUntil(List.of(new GroupDelivery(message.group(), message.queue(), later)));
        parts.machine().propose(change, AppendListener.NOBODY);
    }

    private void end(GroupOffset message) {
        sentBack.remove(message);
        parts.machine().propose(new StateChange.Acknowledged(List.of(message)), AppendListener.NOBODY);
        whenEnded.accept(message);
    }

    /// Returns the first queued message's index entry, and throws unless its record is cached too. Copies that waited
    /// for the disk after they were submitted would be stored in any order. The load also covers the next messages.
    private Optional<QueueEntry> findCached(Copy first) throws ColdReadException, IOException {
        return CachedReads.attemptAhead(
                () -> find(first.message),
                () -> queued.stream().limit(context.tuned(MAX_LOADED)).skip(1),
                next -> find(next.message).map(QueueEntry::size).orElse(0));
    }

    private Optional<QueueEntry> find(GroupOffset message) throws IOException {
        var entry = parts.queues().get(RetryQueues.stored(message.group(), message.queue()), message.queueOffset());
        entry.ifPresent(this::touch);
        return entry;
    }

    private void touch(QueueEntry entry) {
        try {
            parts.log().read(entry.record(), entry.position(), entry.size()).close();
        } catch (CorruptRecordException _) {
            // The send-back reports a message that is corrupt or archived.
        }
    }
}
