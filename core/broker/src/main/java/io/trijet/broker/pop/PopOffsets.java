// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.pop;

import io.trijet.broker.group.InferredStarts;
import io.trijet.broker.start.GroupStarts;
import io.trijet.broker.start.ShardStart;
import io.trijet.protocol.Request;
import io.trijet.protocol.StartRequest.Policy;
import io.trijet.protocol.StartRequest.StartOptions;
import io.trijet.protocol.name.Names;
import io.trijet.shard.append.AppendListener;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateChange.GroupOffset;
import io.trijet.shard.state.StateMachine;
import io.trijet.storage.index.ConsumeQueues;
import io.trijet.storage.index.QueueKey;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The offsets of POP consumer groups: where they start in a queue, and where they continue. Owned by the shard's lane.
final class PopOffsets {
    private final PopParts parts;
    private final StateMachine machine;
    private final ConsumeQueues queues;
    private final GroupStarts starts;
    private final InferredStarts inferred;

    PopOffsets(PopParts parts) {
        this.parts = parts;
        machine = parts.machine();
        queues = parts.queues();
        starts = parts.starts();
        inferred = parts.inferred();
    }

    /// Returns the offset of the group's next new message, or empty if the group has not started in the queue.
    OptionalLong next(String group, QueueKey queue) {
        var reset = machine.state().pendingReset(group, queue);
        return reset.isPresent() ? reset : machine.offset(group, queue);
    }

    /// Returns true if the group's start offset in one of the pop's queues is not committed yet, so that the next
    /// leader might lack it.
    boolean isStarting(Request.Pop pop) {
        return starting(pop).findAny().isPresent();
    }

    /// Returns true if the next leader might lack one of the group's start offsets, and then choose a later one.
    /// That includes a queue whose messages have all expired, because it may have new ones by then.
    boolean mayStartLater(Request.Pop pop) {
        return starting(pop).anyMatch(queue -> mayStartAtEnd(pop, queue));
    }

    private Stream<QueueKey> starting(Request.Pop pop) {
        var safe = machine.safeState();
        return queuesOf(pop)
                .filter(queue -> safe.offset(pop.group(), queue).isEmpty()
                        && next(pop.group(), queue).isPresent());
    }

    /// Returns true if the group already consumes the topic, but a limit forbids offsets in the pop's other queues.
    boolean lacksRoomForAdded(Request.Pop pop) {
        return inferred.hasOffsets(pop.group(), pop.topic())
                && machine.fault(pop.group(), unstarted(pop)).isPresent();
    }

    /// Returns true if an offset reset is pending for the group in this queue.
    boolean isReset(String group, QueueKey queue) {
        return machine.state().pendingReset(group, queue).isPresent();
    }

    /// Advances the group's offset past messages that its filter excludes. Returns false if this node is not the
    /// leader.
    boolean skipTo(String group, QueueKey queue, long next) {
        if (!isReset(group, queue)) return machine.commitOffset(group, queue, next);
        // Commits are rejected while a reset is pending. A pop ends the reset, even if it delivers nothing.
        var skipped = new StateChange.Popped(List.of(new GroupOffset(group, queue, next)), List.of());
        return machine.propose(skipped, AppendListener.NOBODY);
    }

    /// Finds the start offsets for the pop's queues in which the group has no offset yet. The result is empty if
    /// another shard had to be consulted and did not respond.
    ///
    /// A group normally starts at the oldest message. It starts at the end only if the pop requests that, the queue
    /// is older than the group, and retention has already deleted some of its messages.
    void findStarts(Request.Pop pop, Consumer<Optional<List<GroupOffset>>> whenKnown) {
        if (!starts.isEnabled()) {
            inferStarts(pop, whenKnown);
            return;
        }
        var options = new StartOptions(pop.group(), pop.topic(), pop.fromEnd() ? Policy.END : Policy.OLDEST);
        boolean isOptional = !pop.fromEnd() || unstarted(pop).stream().noneMatch(starts::hasHistory);
        starts.find(options, isOptional, start -> {
            boolean isKnown = start.isPresent() || isOptional;
            whenKnown.accept(isKnown ? Optional.of(startOffsets(pop, start)) : Optional.empty());
        });
    }

    private List<GroupOffset> startOffsets(Request.Pop pop, Optional<ShardStart> start) {
        return unstarted(pop).stream()
                .map(queue -> new GroupOffset(
                        pop.group(),
                        queue,
                        start.map(known -> starts.offsetIn(queue, known)).orElseGet(() -> queues.minOffset(queue))))
                .toList();
    }

    private void inferStarts(Request.Pop pop, Consumer<Optional<List<GroupOffset>>> whenKnown) {
        inferred.record(pop.group(), pop.topic());
        var lowest =
                unstarted(pop).stream().filter(queue -> maySkip(pop, queue)).findFirst();
        // If starts are not recorded: a pop starts in all queues at once, so a queue without an offset is
        // newer.
        boolean areAllAdded = !inferred.isEnabled() && inferred.hasOffsets(pop.group(), pop.topic());
        if (lowest.isEmpty() || areAllAdded) {
            whenKnown.accept(Optional.of(startOffsets(pop, 0)));
            return;
        }
        inferred.findFirstAdded(
                pop.group(),
                pop.topic(),
                lowest.get().queueId(),
                first -> whenKnown.accept(
                        first.isPresent() ? Optional.of(startOffsets(pop, first.getAsInt())) : Optional.empty()));
    }

    private List<GroupOffset> startOffsets(Request.Pop pop, int firstAdded) {
        return unstarted(pop).stream()
                .map(queue -> {
                    boolean skips = queue.queueId() < firstAdded && maySkip(pop, queue);
                    return new GroupOffset(
                            pop.group(), queue, skips ? queues.maxOffset(queue) : queues.minOffset(queue));
                })
                .toList();
    }

    private boolean maySkip(Request.Pop pop, QueueKey queue) {
        return mayStartAtEnd(pop, queue) && queues.minOffset(queue) < queues.maxOffset(queue);
    }

    private boolean mayStartAtEnd(Request.Pop pop, QueueKey queue) {
        return pop.fromEnd() && !queues.mayBeWhole(queue) && !queue.topic().equals(Names.retryTopic(pop.group()));
    }

    private List<QueueKey> unstarted(Request.Pop pop) {
        return queuesOf(pop).filter(queue -> next(pop.group(), queue).isEmpty()).toList();
    }

    private Stream<QueueKey> queuesOf(Request.Pop pop) {
        var topic = parts.topics().find(pop.topic());
        if (topic == null) return Stream.of();
        var ids = pop.queueId() >= 0 ? IntStream.of(pop.queueId()) : IntStream.range(0, topic.readQueues());
        return ids.mapToObj(id -> new QueueKey(pop.topic(), id));
    }
}
