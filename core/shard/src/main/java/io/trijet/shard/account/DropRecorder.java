// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.account;

import io.trijet.environment.Tunable;
import io.trijet.protocol.body.Drop;
import io.trijet.protocol.body.DropReason;
import io.trijet.protocol.name.Names;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.ShardContext;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.message.MessageWriter;
import io.trijet.shard.state.DropTable;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateMachine;
import io.trijet.shard.state.StateSizes;
import io.trijet.shard.timer.TimerTally;
import io.trijet.shard.timer.Timers;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Counts dropped messages in the replicated state, from `FeatureLevel.ACCOUNTS` on. Owned by the shard's lane.
///
/// The leader's state machine passes every change to this class before the append, so no handler can move a group past
/// messages unnoticed. The count goes into the same record as its cause: the next leader has both or neither.
public final class DropRecorder {
    /// The maximum number of dropped-message counters per shard. Beyond this limit, or when memory is exhausted,
    /// messages are counted under the wildcard group and topic `Drop.ANY`.
    private static final Tunable MAX_TOTALS = new Tunable("DropRecorder.MAX_TOTALS", 10_000, 1);

    /// The maximum number of counters or offsets per log record when an oversized change is split. It keeps each
    /// record small even with the longest group and topic names.
    private static final int RECORD_ELEMENTS = 512;

    /// The shard components needed to determine which messages a change drops.
    public record Sources(
            StateMachine machine,
            ConsumeQueues queues,
            MessageWriter writer,
            Timers timers,
            FeatureLevel level,
            OwedTopics owed) {}

    private final ShardContext context;
    private final Sources sources;
    private final StateMachine machine;

    public DropRecorder(ShardContext context, Sources sources) {
        this.context = context;
        this.sources = sources;
        machine = sources.machine;
    }

    public boolean isEnabled() {
        return sources.level.current() >= FeatureLevel.ACCOUNTS;
    }

    /// Counts the messages in these queues that retention deleted before the group consumed them. Called on the
    /// leader.
    public void sweep(String group, Collection<QueueKey> queues) {
        propose(tally -> queues.forEach(queue -> tally.swept(group, queue, context.number())));
    }

    /// Counts the deleted messages that a consumer has missed, if the broker does not store its offset. Called when
    /// the leader corrects a pull's out-of-range offset, which is the only time that it learns a broadcasting
    /// consumer's progress.
    public void pullMoved(GroupOffset requested, boolean isBroadcasting) {
        if (isBroadcasting
                || machine.offset(requested.group(), requested.queue()).isEmpty())
            propose(tally -> tally.missed(requested));
    }

    /// Returns the number of stored messages that removing the topic from the group would drop now.
    public long countOfRemoval(String group, String topic) {
        return tally(tally -> tally.topicRemoved(group, topic)).drops().stream()
                .filter(drop -> drop.reason() == DropReason.DELETION)
                .mapToLong(Drop::count)
                .sum();
    }

    /// Runs the given function to count dropped messages, and appends the result to the log. Appends nothing if
    /// there is no memory to remember how far each queue was counted. The messages are then counted later, at the
    /// latest when the group's offset moves.
    private void propose(Consumer<DropTally> count) {
        if (!isEnabled() || tally(count).isEmpty()) return;
        machine.flushOffsets();
        var tally = tally(count);
        if (!tally.isEmpty() && hasRoomFor(tally.watermarks()))
            machine.propose(
                    new StateChange.Dropped(Optional.empty(), tally.drops(), tally.watermarks()),
                    AppendListener.NOBODY);
    }

    /// Adds dropped-message counts to a state change that makes consumer groups miss messages, such as an offset
    /// reset. Returns the changes to append in place of the proposed one.
    public List<StateChange> withDrops(StateChange proposed) {
        var given = proposed instanceof StateChange.Dropped dropped
                ? dropped
                : new StateChange.Dropped(Optional.of(proposed), List.of(), List.of());
        var cause = given.cause();
        var tally = new DropTally(machine.state(), sources.queues, sources.writer, sources.owed);
        given.drops().forEach(tally::add);
        if (cause.isPresent()) count(cause.get(), tally);
        if (!isEnabled() || (tally.isEmpty() && given.watermarks().isEmpty()))
            return cause.isPresent() ? List.of(cause.get()) : List.of();
        var watermarks = new ArrayList<>(given.watermarks());
        if (hasRoomFor(tally.watermarks())) watermarks.addAll(tally.watermarks());
        var whole = new StateChange.Dropped(cause, asRecorded(tally.drops()), watermarks);
        return machine.fault(whole).isEmpty() ? List.of(whole) : inPieces(whole);
    }

    private void count(StateChange change, DropTally tally) {
        if (change instanceof StateChange.OffsetsCommitted(var commits)) commits.forEach(tally::moved);
        else if (change instanceof StateChange.Popped popped) popped.next().forEach(tally::moved);
        else if (change instanceof StateChange.OffsetsReset(var targets)) targets.forEach(tally::reset);
        else if (change instanceof StateChange.GroupDeleted(var group, boolean cleanOffsets))
            tally.groupDeleted(group, cleanOffsets);
        else if (change instanceof StateChange.TopicRemoved(var group, var topic)) tally.topicRemoved(group, topic);
        else if (change instanceof StateChange.TopicsDeleted(var topics)) {
            for (var topic : topics) {
                tally.topicDeleted(topic);
                timersOf(topic).forEach(tally::add);
            }
        }
    }

    /// Counts the delayed messages or retries that are deleted with a topic. Returns one entry per consumer group,
    /// because the topic's groups are unknown after the deletion. Messages that are not indexed yet are omitted.
    private Stream<Drop> timersOf(String topic) {
        var amount = sources.timers.tally().snapshot().to(topic);
        boolean isIndexed = Stream.of(Names.TIMER_TOPIC, Names.SCHEDULE_TOPIC)
                .flatMap(waiting -> QueueKey.ofTopic(sources.queues.ranges(), waiting).entrySet().stream())
                .allMatch(queue -> sources.writer.nextOffset(queue.getKey())
                        == queue.getValue().maxOffset());
        long count = amount.orElse(TimerTally.Amount.NONE).count();
        var groups = ConsumedTopics.groupsOf(machine.state(), topic);
        if (groups.isEmpty()) groups.add(Names.groupOf(topic).orElse(Drop.ANY));
        return groups.stream()
                .filter(group -> sources.owed.hasLag(machine.state(), group, topic))
                .map(group -> new Drop(group, topic, DropReason.DELETION, count, amount.isPresent() && isIndexed, 0));
    }

    private DropTally tally(Consumer<DropTally> count) {
        var tally = new DropTally(machine.state(), sources.queues, sources.writer, sources.owed);
        count.accept(tally);
        return tally;
    }

    /// Returns whether there is memory for the given watermarks, the offsets up to which dropped messages have been
    /// counted. The table that holds them is limited to the amount of memory that is still free for consumer
    /// offsets.
    private boolean hasRoomFor(List<GroupOffset> watermarks) {
        var table = machine.state().dropTable();
        long bytes = 0;
        for (var each : watermarks)
            if (table.watermark(each.group(), each.queue()).isEmpty()) bytes += StateSizes.watermark(each);
        return bytes == 0 || table.bytes() + bytes <= machine.admission().freeBytes();
    }

    private List<Drop> asRecorded(List<Drop> drops) {
        var known = machine.state().dropTable().totals().keySet();
        long now = context.clock().wallMillis();
        var dated = drops.stream().map(drop -> drop.at(now)).toList();
        return bounded(
                dated,
                known,
                context.tuned(MAX_TOTALS) - known.size(),
                machine.admission().freeBytes());
    }

    /// Merges dropped-message counts by group, topic and reason. If there is no room for a new counter, its
    /// messages are counted under the wildcard `Drop.ANY`.
    static List<Drop> bounded(List<Drop> drops, Set<DropTable.Key> known, int roomCount, long roomBytes) {
        int freeCount = roomCount;
        long freeBytes = roomBytes;
        var kept = new TreeMap<DropTable.Key, Drop>();
        for (var drop : drops) {
            var named = drop;
            if (!known.contains(DropTable.Key.of(drop))) {
                freeCount--;
                freeBytes -= StateSizes.drop(DropTable.Key.of(drop));
                if (freeCount < 0 || freeBytes < 0)
                    named = Drop.of(Drop.ANY, Drop.ANY, drop.reason(), 0).plus(drop);
            }
            kept.merge(DropTable.Key.of(named), named, Drop::plus);
        }
        return List.copyOf(kept.values());
    }

    /// Splits an oversized change into several. The dropped-message counts precede the offsets that mark those
    /// messages as counted, so a leader change in between may count a message twice but never misses one.
    static List<StateChange> inPieces(StateChange.Dropped whole) {
        var pieces = new ArrayList<StateChange>();
        whole.drops().stream()
                .gather(Gatherers.windowFixed(RECORD_ELEMENTS))
                .forEach(some -> pieces.add(new StateChange.Dropped(Optional.empty(), some, List.of())));
        whole.watermarks().stream()
                .gather(Gatherers.windowFixed(RECORD_ELEMENTS))
                .forEach(some -> pieces.add(new StateChange.Dropped(Optional.empty(), List.of(), some)));
        whole.cause().ifPresent(pieces::add);
        return pieces;
    }
}
