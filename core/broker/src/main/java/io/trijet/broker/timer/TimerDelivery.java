// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.timer;

import io.trijet.cluster.BrokerMetric;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.Job.Next;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.environment.Tunable;
import io.trijet.protocol.message.MessageDraft;
import io.trijet.replication.Leadership;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.leader.ShardLeadership;
import io.trijet.shard.statistics.TrafficCounters;
import io.trijet.shard.timer.Timers;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.shard.view.SummedGauges;
import io.trijet.storage.index.QueueKey;
import io.trijet.storage.index.TimerKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers delayed messages that are due: the leader appends each to its real queue.
///
/// The same record marks the delayed message as done, so no other state is needed, and no crash or leader change can
/// separate the two. A new leader starts once its index has everything that earlier terms wrote.
///
/// Owned by the shard's lane. Works in small steps that yield, with a bounded number of deliveries in flight, so a
/// million messages that are due at once do not starve other work. Cold messages are loaded in parallel, and delivered
/// in order.
public final class TimerDelivery implements Feature {
    private static final Tunable STEP_COUNT = new Tunable("TimerDelivery.STEP_COUNT", 32, 1);
    private static final Tunable STEP_BYTES = new Tunable("TimerDelivery.STEP_BYTES", 1 << 20, 4096);
    private static final long SHORTEST_WAIT_MILLIS = 1;
    /// The maximum interval between checks for due messages. It bounds the delay after events that cause no
    /// wake-up, such as a jump of the wall clock.
    private static final long LONGEST_WAIT_MILLIS = 1000;

    /// Short enough that a held message is still less than 2 s late.
    private static final long CATALOG_WAIT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long CATALOG_CHECK_MILLIS = 20;
    private static final long REPAIR_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Logger logger = LoggerFactory.getLogger(TimerDelivery.class);

    private final ShardContext context;
    private final Timers timers;
    private final ShardLeadership leadership;
    private final SummedGauges gauges;
    private final TimerWriter writer;
    private final TimerRoller roller;
    private final TrafficCounters traffic;
    private final BooleanSupplier isCatalogCurrent;

    /// The timers that were taken from the index, and whose messages are not appended yet.
    private final ArrayDeque<TimerKey> due = new ArrayDeque<>();

    private final Job delivering;

    /// The lifetime of the deliveries in flight. It ends with the term, or when the index is rebuilt.
    private Scope deliveries;

    private long leadershipNanos;

    /// The current delay between retries while due messages cannot be appended. It doubles with each retry, and is
    /// reset when a message is delivered or none is due.
    private long backoffMillis = SHORTEST_WAIT_MILLIS;

    public TimerDelivery(
            ShardContext context,
            Timers timers,
            TimerLog log,
            SummedGauges gauges,
            TrafficCounters traffic,
            BooleanSupplier isCatalogCurrent) {
        this.context = context;
        this.timers = timers;
        leadership = log.leadership();
        this.gauges = gauges;
        this.traffic = traffic;
        this.isCatalogCurrent = isCatalogCurrent;
        deliveries = Scope.closedOn(context.lane());
        delivering = Job.inEach(() -> deliveries, "delayed messages that are due", ReadPriority.CLIENT, this::step);
        writer = new TimerWriter(log, delivering::wake, context.tuning());
        roller = new TimerRoller(context, log, timers.index(), writer);
    }

    /// Returns true if no pending delayed message is stored below `position`. Otherwise starts copying those
    /// messages to the end of the log, so that a later call returns true.
    public boolean isClearBelow(long position) {
        return roller.isClearBelow(position);
    }

    /// Called for each newly indexed message. Checks for due messages if it belongs to the timer topic, or if
    /// delivery was waiting for earlier appends to commit.
    public void arrived(QueueKey queue, long queueOffset, int tagHash) {
        if (deliveries.isOpen() && (writer.isFull() || WaitingMessage.isTopic(queue.topic()))) delivering.wake();
    }

    @Override
    public void leadership(Leadership changed) {
        leadershipNanos = context.clock().nanos();
        restart();
    }

    @Override
    public void rebuilt() {
        restart();
    }

    /// Abandons the deliveries in flight, marks their timers as pending again, and starts anew if this node leads. Any
    /// delivery record that survives in the log completes its timer when it is indexed.
    private void restart() {
        deliveries.close();
        due.clear();
        timers.index().release();
        roller.forget();
        backoffMillis = SHORTEST_WAIT_MILLIS;
        deliveries = Scope.on(leadership.termScope());
        delivering.wake();
    }

    private Next step() throws IOException, ColdReadException {
        if (awaitsCatalog()) return waitFor(CATALOG_CHECK_MILLIS);
        if (!writer.isReady() || !writer.mayTakeTimers(timers.index().takenCount())) return waitLonger();
        return writer.isFull() ? Next.DONE : deliver();
    }

    /// Returns true while a new leader may have missed a change of a topic's queues, and so could deliver to a
    /// removed one. The wait is bounded, because a shard must keep working while the first shard has no leader.
    private boolean awaitsCatalog() {
        return context.clock().nanos() - leadershipNanos < CATALOG_WAIT_NANOS
                && timers.index().pendingCount() > 0
                && !isCatalogCurrent.getAsBoolean();
    }

    private Next deliver() throws IOException, ColdReadException {
        long now = timers.clock().wallMillis();
        boolean isResumed = !due.isEmpty();
        if (!isResumed) due.addAll(CachedReads.attempt(() -> timers.index().take(now, context.tuned(STEP_COUNT))));
        if (!deliverDue()) {
            // Since the last step, the roller's scan may have passed these timers.
            due.forEach(isResumed ? roller::giveBack : timers.index()::release);
            due.clear();
            return waitLonger();
        }
        var next = nextDueMillis();
        if (next.isEmpty() || writer.isFull()) return Next.DONE;
        if (next.getAsLong() <= now) return Next.MORE;
        backoffMillis = SHORTEST_WAIT_MILLIS;
        return waitFor(Math.min(next.getAsLong() - now, LONGEST_WAIT_MILLIS));
    }

    private OptionalLong nextDueMillis() {
        return due.isEmpty()
                ? timers.index().nextDueMillis()
                : OptionalLong.of(due.element().dueMillis());
    }

    /// Delivers one step of the due messages. Returns false if one cannot be appended now.
    private boolean deliverDue() throws ColdReadException {
        long readBytes = 0;
        while (!due.isEmpty() && readBytes < context.tuned(STEP_BYTES)) {
            var waiting = writer.readFirst(due, due.size());
            readBytes += waiting.map(message -> message.storedBytes()).orElse(0);
            if (waiting.isEmpty()) postpone(due.element());
            else if (!deliver(writer.delivered(waiting.get(), due.element()))) return false;
            due.remove();
        }
        return true;
    }

    private boolean deliver(MessageDraft message) {
        if (!writer.append(message, AppendListener.NOBODY)) return false;
        backoffMillis = SHORTEST_WAIT_MILLIS;
        context.meter().add(BrokerMetric.DELAYED_DELIVERED, 1);
        if (!WaitingMessage.isTopic(message.topic())) traffic.delivered(message.topic(), writer.size(message));
        return true;
    }

    /// Postpones the delivery of a corrupt message, so that other messages need not wait for its repair.
    private void postpone(TimerKey timer) {
        logger.error("a message that is due cannot be read: position={} broker={}", timer.position(), context.name());
        deliveries.at(context.clock().nanos() + REPAIR_NANOS, () -> {
            roller.giveBack(timer);
            delivering.wake();
        });
    }

    private Next waitLonger() {
        var next = waitFor(backoffMillis);
        backoffMillis = Math.min(2 * backoffMillis, LONGEST_WAIT_MILLIS);
        return next;
    }

    private Next waitFor(long millis) {
        return new Next.At(context.clock().nanos() + Duration.ofMillis(millis).toNanos());
    }

    /// Updates the gauges. Only the leader reports pending messages, so that each is counted once.
    @Override
    public void everySecond() {
        // The node verifies its catalog only on demand. Followers ask too, so that a failover need not wait.
        if (timers.index().pendingCount() > 0) {
            var _ = isCatalogCurrent.getAsBoolean();
        }
        long now = timers.clock().wallMillis();
        var next = nextDueMillis();
        boolean isLeading = deliveries.isOpen();
        boolean isLate = isLeading && next.isPresent() && next.getAsLong() > 0 && next.getAsLong() < now;
        set(BrokerMetric.DELAYED_PENDING, isLeading ? timers.index().pendingCount() : 0);
        set(
                BrokerMetric.DELAYED_PENDING_BYTES,
                isLeading ? timers.tally().counted().bytes() : 0);
        long lateMillis = isLate ? now - next.getAsLong() : 0;
        set(BrokerMetric.DELAYED_LATENESS, Duration.ofMillis(lateMillis).toNanos());
    }

    private void set(BrokerMetric metric, long value) {
        gauges.set(metric, context.number(), value);
    }
}
