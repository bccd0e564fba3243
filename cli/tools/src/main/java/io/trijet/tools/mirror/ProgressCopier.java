// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.mirror;

import io.trijet.protocol.body.ConsumeStats.Progress;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.mirror.ProgressSearch.Stop;
import io.trijet.tools.mirror.QueueCopier.Ends;
import io.trijet.tools.mirror.QueueReader.UnreadableException;
import io.trijet.tools.wire.ClusterAdmin;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Translates how far consumer groups are, from offsets of the source to those of the copies (`ProgressSearch`).
/// One thread.
final class ProgressCopier {
    private static final Progress NO_PROGRESS = new Progress(0, 0, 0, 0);

    private final ClusterAdmin origin;
    private final ClusterAdmin destination;
    private final Ends ends;
    private final NamePattern groups;
    private final Consumer<String> notes;
    /// The source's offsets that were translated when all before them was copied.
    private final Map<String, Map<MessageQueue, Long>> done = new HashMap<>();

    private final Map<Reading, ConsumedCopies> consumedCopies = new HashMap<>();
    private final Set<Reading> told = new HashSet<>();

    /// A group in a queue of the destination.
    private record Reading(String group, MessageQueue target) {}

    /// Where a group is in a queue of the source, which `copier` copies.
    private record Place(QueueCopier copier, long nextOffset) {
        MessageQueue source() {
            return queue(copier.from());
        }

        boolean isCopied() {
            return copier.copiedTo() >= nextOffset;
        }
    }

    ProgressCopier(ClusterAdmin destination, Ends ends, NamePattern groups, Consumer<String> notes) {
        origin = ends.origin().admin();
        this.notes = notes;
        this.destination = destination;
        this.ends = ends;
        this.groups = groups;
    }

    /// A group that is refused does not keep the others back: the first failure is thrown in the end.
    void copy(List<QueueCopier> copiers) throws Failure, InterruptedException {
        var byTarget = copiers.stream().collect(Collectors.groupingBy(QueueCopier::to));
        var failures = new ArrayList<Failure>();
        for (var group : origin.groups()) {
            if (group.name().startsWith(Mirror.group("")) || !groups.matches(group.name())) continue;
            try {
                copy(group, byTarget.values());
            } catch (Failure e) {
                if (e.code() == ExitCode.UNREACHABLE) throw e;
                var why = "the progress of group " + group.name() + " is not copied: " + e.getMessage();
                failures.add(new Failure(e.code(), why, "try again, or leave the group out of --groups", e));
            }
        }
        if (!failures.isEmpty()) throw failures.getFirst();
    }

    /// Each of `targets` has the copiers that fill one queue of the destination.
    private void copy(GroupConfig group, Collection<List<QueueCopier>> targets) throws Failure, InterruptedException {
        var translated = done.computeIfAbsent(group.name(), _ -> new HashMap<>());
        var here = progress(origin, group.name());
        var moved = targets.stream()
                .map(copiers -> places(copiers, here))
                .filter(places -> places.stream()
                        .anyMatch(place -> place.nextOffset != translated.getOrDefault(place.source(), 0L)))
                .toList();
        // Those who consume the copies know better.
        if (moved.isEmpty() || !destination.members(group.name()).isEmpty()) return;
        var there = progress(destination, group.name());
        if (there.isEmpty()) destination.createGroup(group);
        for (var places : moved) {
            boolean isCopied = places.stream().allMatch(Place::isCopied);
            var target = queue(places.getFirst().copier.to());
            var known = there.getOrDefault(target, NO_PROGRESS);
            var reading = new Reading(group.name(), target);
            var stop = translate(reading, places, here, known.oldestOffset());
            // A group that pops there goes on behind all that it was given.
            if (stop.nextOffset() >= known.pullOffset()) destination.commit(group.name(), target, stop.nextOffset());
            if (stop.isHeld()) tellHeld(reading, stop.nextOffset());
            else if (isCopied) places.forEach(place -> translated.put(place.source(), place.nextOffset));
        }
    }

    /// With mirrors in both directions most rounds end at a message that is still on its way, so it is told once.
    private void tellHeld(Reading reading, long offset) {
        if (!told.add(reading)) return;
        var queue = reading.target;
        notes.accept("group " + reading.group + " stays at offset " + offset + " of " + queue.topic() + " "
                + queue.brokerName() + "/" + queue.queueId()
                + " at the destination: it has consumed that message at neither site."
                + " It gets all that follows, also what it has consumed at the source");
    }

    /// At the oldest message that is not consumed: a group that pops acknowledges in any order.
    private static List<Place> places(List<QueueCopier> copiers, Map<MessageQueue, Progress> progress) {
        return copiers.stream()
                .map(copier -> new Place(
                        copier,
                        progress.getOrDefault(queue(copier.from()), NO_PROGRESS).oldestOffset()))
                .toList();
    }

    /// Brokers may refuse to tell of a group that they do not know.
    private static Map<MessageQueue, Progress> progress(ClusterAdmin cluster, String group) throws Failure {
        try {
            return cluster.consumeStats(group);
        } catch (Failure e) {
            if (e.code() != ExitCode.NO) throw e;
            return Map.of();
        }
    }

    /// Where the group goes on in the one queue that these go into; not before `known`, where it is there.
    private Stop translate(Reading reading, List<Place> places, Map<MessageQueue, Progress> here, long known)
            throws Failure, InterruptedException {
        var target = places.getFirst().copier.to();
        try {
            // Before the sources' ends: whatever lies below it has an original below those.
            long end = ends.target().end(target);
            var sources = new ArrayList<ProgressSearch.Source>();
            for (var place : places) {
                var from = place.copier.from();
                boolean isConsumed = ends.source().end(from) <= place.nextOffset;
                sources.add(new ProgressSearch.Source(
                        mark -> mark.isFrom(ends.mirror(), from), place.nextOffset, isConsumed));
            }
            var search = new ProgressSearch(
                    ends.target().scan(target), places.getFirst().copier.copies());
            return search.stop(
                    sources,
                    others(reading, target, here),
                    Math.max(known, ends.target().begin(target)),
                    end);
        } catch (UnreadableException e) {
            throw new Failure(ExitCode.TRY_AGAIN, target + ": " + e.getMessage(), "try again in a moment", e);
        }
    }

    /// Looks in the source's queue with which a mirror in the other direction pairs the target.
    private ProgressSearch.Others others(
            Reading reading, org.apache.rocketmq.common.message.MessageQueue target, Map<MessageQueue, Progress> here) {
        var topic = target.getTopic();
        var partner = QueuePairs.of(
                        ends.target().knownQueues(topic), ends.source().knownQueues(topic))
                .get(target);
        if (partner == null) return _ -> false;
        var there = new ConsumedCopies.Origin(
                ends.source().scan(partner),
                here.getOrDefault(queue(partner), NO_PROGRESS).oldestOffset(),
                millis -> ends.source().offsetAt(partner, millis));
        var copies = consumedCopies.computeIfAbsent(reading, _ -> new ConsumedCopies(mark -> mark.names(target)));
        return message -> copies.has(message, there);
    }

    private static MessageQueue queue(org.apache.rocketmq.common.message.MessageQueue queue) {
        return new MessageQueue(queue.getTopic(), queue.getBrokerName(), queue.getQueueId());
    }
}
