// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.cluster.config.Limit;
import io.trijet.environment.CachedReads;
import io.trijet.environment.ColdReadException;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Scope;
import io.trijet.protocol.Permission;
import io.trijet.protocol.Request;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.Result;
import io.trijet.protocol.message.MessageCodec;
import io.trijet.protocol.message.PropertyNames;
import io.trijet.protocol.message.StoredMessage;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.message.MessageFinder;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.Delivery;
import io.trijet.shard.state.QueueDeliveries;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupDelivery;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.timer.WaitingMessage;
import io.trijet.storage.index.QueueKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves stray retries, whose original topic this shard lacks, to the retry topic of a shard that has it. Consumers pop
/// only where their topic is, but a remoting client may send a failed message to any shard.
///
/// Owned by the shard's lane. The leader moves one message at a time. The message stays an untried delivery of its
/// retry queue until the copy is committed, so a failure may duplicate it, but never loses it.
public final class StrayRetries implements Feature {
    private static final Logger logger = LoggerFactory.getLogger(StrayRetries.class);
    private static final long ROUND_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    /// One visit of a retry queue. It examines the `taken` offsets, which are deliveries already, then new
    /// messages below `end`, so that a growing queue cannot starve the others.
    private record Scan(String group, QueueKey queue, PrimitiveIterator.OfLong taken, long end, Inputs inputs) {}

    /// The state on which it depends whether a retry queue's deliveries include strays.
    private record Inputs(QueueDeliveries deliveries, long topicsVersion) {}

    private final ShardContext context;
    private final PopParts parts;
    private final StateMachine machine;
    private final PopOffsets offsets;
    private final MessageFinder finder;
    private final Supplier<? extends Catalog> catalog;
    /// The remaining scans of the current round. The first is running.
    private final ArrayDeque<Scan> scans = new ArrayDeque<>();
    /// The deliveries that the last round has finished with. They are not read again unless something changes.
    private final Map<QueueKey, Inputs> examined = new HashMap<>();

    private final Job scanning;
    /// The scope of the current round, within that of its term; closed between rounds.
    private Scope round;
    /// The taken offset that the next step examines, because reading it was cold.
    private OptionalLong unread = OptionalLong.empty();

    private long roundNanos;

    public StrayRetries(
            ShardContext context, PopParts parts, MessageFinder finder, Supplier<? extends Catalog> catalog) {
        this.context = context;
        this.parts = parts;
        this.finder = finder;
        this.catalog = catalog;
        machine = parts.machine();
        offsets = new PopOffsets(parts);
        roundNanos = context.clock().nanos();
        round = Scope.closedOn(context.lane());
        scanning = Job.inEach(() -> round, "moving stray retries", ReadPriority.CLIENT, () -> {
            step();
            return Job.Next.DONE;
        });
    }

    @Override
    public void everySecond() {
        long now = context.clock().nanos();
        if (round.isOpen() || now - roundNanos < ROUND_INTERVAL_NANOS) return;
        roundNanos = now;
        round = Scope.on(parts.leadership().termScope());
        round.whenClosed(scans::clear);
        if (isReady()) parts.memberships().groups().forEach(this::plan);
        examined.clear();
        proceed();
    }

    private boolean isReady() {
        return parts.leadership().isHere()
                && parts.leadership().isTermSafe()
                && parts.level().current() >= FeatureLevel.OWNERSHIP;
    }

    private void plan(String group) {
        var retries = parts.topics().find(Names.retryTopic(group));
        if (retries == null || readsRetries(group)) return;
        boolean missesStrays = missesStrays(group);
        for (int id = 0; id < retries.readQueues(); id++) {
            var queue = new QueueKey(retries.name(), id);
            var inputs = new Inputs(
                    machine.state().deliveries(group, queue), parts.topics().version());
            if (!missesStrays && inputs.deliveries.isEmpty()) continue;
            long end = missesStrays ? parts.queues().maxOffset(queue) : 0;
            var taken = inputs.equals(examined.get(queue)) ? LongStream.empty() : offsetsOf(inputs.deliveries);
            scans.add(new Scan(group, queue, taken.iterator(), end, inputs));
        }
    }

    private static LongStream offsetsOf(QueueDeliveries deliveries) {
        return deliveries.all().stream()
                .flatMapToLong(
                        each -> LongStream.range(each.firstOffset(), each.end()).filter(each::contains));
    }

    private boolean readsRetries(String group) {
        return parts.memberships().subscriptions(group).containsKey(Names.retryTopic(group));
    }

    /// Returns true if the group consumes a topic that only other shards have.
    private boolean missesStrays(String group) {
        return parts.memberships().subscriptions(group).keySet().stream()
                .anyMatch(topic ->
                        parts.topics().find(topic) == null && destination(topic).isPresent());
    }

    /// Returns a shard on which the topic can be consumed. That is this shard if it has gained the topic since the
    /// retry was taken in.
    private Optional<Integer> destination(String topic) {
        if (parts.topics().find(topic) != null) return Optional.of(context.number());
        var shards = context.config().shards();
        for (int shard = 0; shard < shards.size(); shard++) {
            var there = catalog.get().topicOn(shards.get(shard), topic);
            if (there != null && there.readQueues() > 0 && Permission.isReadable(there.permission()))
                return Optional.of(shard);
        }
        return Optional.empty();
    }

    /// Schedules the next step, or ends the round. No step runs while a copy awaits its result.
    private void proceed() {
        unread = OptionalLong.empty();
        if (scans.isEmpty()) round.close();
        else scanning.wake();
    }

    private void endScan() {
        scans.remove();
        proceed();
    }

    private void step() throws ColdReadException, IOException {
        var scan = scans.element();
        if (unread.isEmpty() && scan.taken.hasNext()) unread = OptionalLong.of(scan.taken.nextLong());
        if (!mayContinue()) endScan();
        else if (unread.isPresent()) examine(scan, unread.getAsLong());
        else {
            examined.put(scan.queue, scan.inputs);
            if (firstNew(scan) < scan.end) examine(scan, firstNew(scan));
            else endScan();
        }
    }

    private boolean mayContinue() {
        return isReady() && parts.pending().hasRoom(0);
    }

    private long firstNew(Scan scan) {
        return Math.max(
                offsets.next(scan.group, scan.queue).orElse(0), parts.queues().minOffset(scan.queue));
    }

    private void examine(Scan scan, long queueOffset) throws ColdReadException, IOException {
        if (readsRetries(scan.group)) endScan();
        else if (queueOffset < parts.queues().minOffset(scan.queue)) proceed();
        else read(scan.queue, queueOffset).ifPresentOrElse(message -> handle(scan, message), this::endScan);
    }

    /// Returns empty at the end of the queue, and if the message is corrupt or still in the archive.
    private Optional<StoredMessage> read(QueueKey queue, long queueOffset) throws ColdReadException, IOException {
        return CachedReads.attempt(() -> parts.queues()
                .get(queue, queueOffset)
                .flatMap(entry -> finder.bytesAt(entry.record(), entry.position()))
                .map(bytes -> MessageCodec.decode(bytes, 0)));
    }

    private void handle(Scan scan, StoredMessage message) {
        if (message.queueOffset() == firstNew(scan) && !takeIn(scan, message)) {
            endScan();
            return;
        }
        var shard = message.properties()
                .get(PropertyNames.RETRY_TOPIC)
                .filter(topic -> !topic.equals(scan.queue.topic()))
                .flatMap(this::destination);
        if (shard.isEmpty() || !isUntried(scan, message)) proceed();
        else parts.router().submit(copyOf(message), shard.get(), round, result -> copied(scan, message, result));
    }

    /// Turns a new message into a delivery, as `RetryIntake` does. Returns false if a limit forbids that, or if the
    /// group consumes its topic here: those pops take in the queue at their own pace.
    private boolean takeIn(Scan scan, StoredMessage message) {
        var group = scan.group;
        var target = RetryIntake.target(parts.topics(), scan.queue, message.properties());
        long invisibleCount = machine.state().deliveriesOf(group).values().stream()
                .mapToLong(QueueDeliveries::messageCount)
                .sum();
        var change = new StateChange.Popped(
                List.of(new GroupOffset(group, scan.queue, message.queueOffset() + 1)),
                List.of(new GroupDelivery(group, target, Delivery.untried(message.queueOffset(), 1))));
        return missesStrays(group)
                && !parts.memberships().subscriptions(group).containsKey(target.topic())
                && invisibleCount < context.config().limits().count(Limit.MAX_INVISIBLE_PER_GROUP)
                && machine.admission().admitsPop(group)
                && machine.fault(group, List.of(scan.queue)).isEmpty()
                && machine.propose(change, AppendListener.NOBODY);
    }

    private boolean isUntried(Scan scan, StoredMessage message) {
        var delivery = machine.state().deliveries(scan.group, scan.queue).of(message.queueOffset());
        boolean isDeleted =
                parts.queues().deletedAt(message.topic()) > MessageWriter.position(message.physicalOffset());
        return delivery != null && delivery.attempt() == 0 && !isDeleted;
    }

    /// Returns a send that neither counts as an attempt nor exceeds its retry limit. All go to one queue, in order.
    private static Request.Send copyOf(StoredMessage message) {
        return new Request.Send(
                "",
                message.topic(),
                Names.TEMPLATE_TOPIC,
                1,
                0,
                message.sysFlag(),
                message.bornTimestamp(),
                message.flag(),
                WaitingMessage.withoutDelay(message.properties()),
                message.reconsumeTimes(),
                OptionalInt.of(message.reconsumeTimes()),
                false,
                message.body());
    }

    private void copied(Scan scan, StoredMessage message, Result result) {
        var original = new GroupOffset(scan.group, scan.queue, message.queueOffset());
        if (result.code() != ResponseCode.SUCCESS) {
            logger.warn(
                    "a retry cannot be moved to its topic's broker name yet: {} answer={}", original, result.remark());
            // Other failures are temporary or affect every message, so later ones wait and keep their order.
            if (result.code() == ResponseCode.MESSAGE_ILLEGAL) proceed();
            else endScan();
            return;
        }
        boolean isEnded = mayContinue()
                && isUntried(scan, message)
                && machine.propose(new StateChange.Acknowledged(List.of(original)), AppendListener.NOBODY);
        if (isEnded) proceed();
        else endScan();
    }
}
