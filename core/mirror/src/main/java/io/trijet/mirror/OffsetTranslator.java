// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Edit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Translates one consumer group's offsets from the source to the destination (`ProgressSearch`), for every queue of
/// the topics that it consumes: without an offset the group might start at the end of a queue.
final class OffsetTranslator {
    private static final ConsumeStats.Progress NONE = new ConsumeStats.Progress(0, 0, 0, 0);

    /// The state that all groups share in one round of offset translation. `reversePairs` holds the queue mappings
    /// of mirrors that copy into the source, by registry key.
    record Round(
            List<MirroredTopic> topics,
            SortedMap<String, QueuePairs> reversePairs,
            ConcurrencyLimiter turns,
            LeftBehind leftBehind,
            boolean isLast) {
        Set<String> topicNames() {
            return topics.stream().map(MirroredTopic::name).collect(Collectors.toSet());
        }
    }

    /// The inputs of a completed offset translation: the group's source offsets, the destination queues and the
    /// topic's change counter. The translation need not be repeated while they stay the same.
    private record Done(Map<MessageQueue, Long> offsets, List<MessageQueue> targets, long changeCount) {
        /// Captures the group's source offsets. An offset beyond a queue's end means that the queue was
        /// truncated, and is treated as 0.
        static Done of(MirroredTopic topic, SortedMap<MessageQueue, ConsumeStats.Progress> here) {
            var offsets = OffsetTranslator.offsets(topic, here);
            offsets.replaceAll(
                    (queue, offset) -> offset > here.getOrDefault(queue, NONE).brokerOffset() ? 0 : offset);
            return new Done(offsets, topic.targets(), topic.changeCount());
        }
    }

    /// The group's progress at the source (`here`) and at the destination (`there`), fetched no earlier than
    /// `askedNanos`.
    private record Seen(
            SortedMap<MessageQueue, ConsumeStats.Progress> here,
            SortedMap<MessageQueue, ConsumeStats.Progress> there,
            long askedNanos) {}

    private record Way(MessageQueue target, MessageQueue partner) {}

    private final MirrorParts parts;
    private final SiteCatalog source;
    private final SiteCatalog destination;
    private final String group;
    /// The last translation for each topic. Keyed by instance, because a recreated topic may reach the same
    /// offsets.
    private final Map<MirroredTopic, Done> translated = new HashMap<>();
    private final Map<Way, ConsumedCopies> consumedCopies = new HashMap<>();
    private final Set<MessageQueue> reported = new HashSet<>();
    private boolean isMirrored;
    private long changeCount;

    OffsetTranslator(MirrorParts parts, String group) {
        this.parts = parts;
        this.group = group;
        source = new SiteCatalog(parts.source().calls());
        destination = new SiteCatalog(parts.destination().calls());
    }

    /// Returns whether the group had offsets in a mirrored topic in the last round.
    boolean isMirrored() {
        return isMirrored;
    }

    CompletableFuture<Void> copy(GroupConfig config, Round round) {
        long askedNanos = parts.timer().nanos();
        return source.progress(group).thenCompose(here -> {
            var read = round.topics.stream()
                    .filter(topic -> !offsets(topic, here).isEmpty())
                    .toList();
            isMirrored = !read.isEmpty();
            forgetAllBut(read);
            forgetSearches(read.stream().mapToLong(MirroredTopic::changeCount).sum());
            var moved = read.stream()
                    .filter(topic -> round.isLast || !Done.of(topic, here).equals(translated.get(topic)))
                    .toList();
            return (moved.isEmpty() ? completedFuture(true) : isActive(round))
                    .thenCompose(isSkipped -> isSkipped
                            ? Steps.done()
                            : prepareDestination(config)
                                    .thenCompose(there -> Steps.all(
                                            moved, topic -> copy(topic, new Seen(here, there, askedNanos), round)))
                                    .thenAccept(_ -> {}))
                    .thenCompose(_ ->
                            round.isLast ? round.leftBehind.ofGroup(group, round.topicNames(), here) : Steps.done());
        });
    }

    private void forgetAllBut(List<MirroredTopic> topics) {
        var names = topics.stream().map(MirroredTopic::name).collect(Collectors.toSet());
        translated.keySet().retainAll(Set.copyOf(topics));
        consumedCopies.keySet().removeIf(way -> !names.contains(way.target.topic()));
        reported.removeIf(target -> !names.contains(target.topic()));
    }

    private void forgetSearches(long changes) {
        if (changes != changeCount) consumedCopies.clear();
        changeCount = changes;
    }

    /// Returns whether the group has consumers at the destination, in which case its offsets there are left alone.
    private CompletableFuture<Boolean> isActive(Round round) {
        return destination.hasConsumers(group).thenApply(isActive -> {
            if (isActive && round.isLast)
                parts.notes()
                        .once("warning: group " + group
                                + " has consumers at the destination, so its offsets are not copied");
            return isActive;
        });
    }

    /// Returns the offset of the oldest unconsumed message in each queue of the topic. POP consumers acknowledge in
    /// any order.
    private static Map<MessageQueue, Long> offsets(
            MirroredTopic topic, SortedMap<MessageQueue, ConsumeStats.Progress> progress) {
        var offsets = new HashMap<MessageQueue, Long>();
        progress.forEach((queue, one) -> {
            if (queue.topic().equals(topic.name())) offsets.put(queue, one.oldestOffset());
        });
        return offsets;
    }

    /// Returns the group's progress at the destination. If the group has no offsets there, it is considered unused,
    /// and is first created or overwritten with the source's settings.
    private CompletableFuture<SortedMap<MessageQueue, ConsumeStats.Progress>> prepareDestination(GroupConfig config) {
        return destination.progress(group).thenCompose(there -> {
            if (!there.isEmpty()) return completedFuture(there);
            var edit = new Edit.PutGroup(
                    config.defaults(), ConfigPatch.allOf(config), Edit.Mode.CREATE_OR_ALTER, BrokerSelection.ALL);
            return new SiteEdits(destination.calls()).apply(edit).thenApply(_ -> there);
        });
    }

    private CompletableFuture<Void> copy(MirroredTopic topic, Seen seen, Round round) {
        var done = Done.of(topic, seen.here);
        boolean isCopied = topic.unpaired().isEmpty()
                && topic.copiers().entrySet().stream()
                        .allMatch(copier ->
                                copier.getValue().copiedTo() >= done.offsets.getOrDefault(copier.getKey(), 0L));
        return Steps.all(
                        done.targets,
                        target -> round.turns.take(() -> plan(
                                topic,
                                target,
                                atSource(topic, target, done.offsets, round),
                                seen.there.getOrDefault(target, NONE))))
                .thenCompose(planned -> {
                    var moves = planned.stream().flatMap(Optional::stream).toList();
                    return (moves.isEmpty() ? Steps.done() : confirm(topic, seen))
                            .thenCompose(_ ->
                                    Steps.all(moves, move -> round.turns.take(() -> move.commit(parts, group))));
                })
                .thenRun(() -> {
                    if (isCopied) translated.put(topic, done);
                });
    }

    private ProgressSearch.AtSource atSource(
            MirroredTopic topic, MessageQueue target, Map<MessageQueue, Long> offsets, Round round) {
        var originals = new PlaceLookup(parts.source(), topic.name());
        return new ProgressSearch.AtSource(
                parts.name(),
                mark -> offsets.getOrDefault(new MessageQueue(topic.name(), mark.brokerName(), mark.queueId()), 0L),
                place -> originals.find(place).thenApply(PlaceLookup.Result.Missing.class::isInstance),
                others(target, partners(topic, target, round), offsets));
    }

    /// Computes the group's new offset in one destination queue. Returns empty if consumers at the destination have
    /// already pulled or popped beyond that offset.
    private CompletableFuture<Optional<OffsetMove>> plan(
            MirroredTopic topic, MessageQueue target, ProgressSearch.AtSource progress, ConsumeStats.Progress there) {
        var queues = parts.destination();
        long clearCount = topic.index(target).clearCount();
        var search = new ProgressSearch(queues.scan(target), topic.index(target), progress);
        return queues.extent(target).thenCompose(extent -> {
            long begin = Math.max(there.oldestOffset(), extent.begin());
            return search.stop(begin, extent.end()).thenApply(stop -> {
                if (stop.isHeld()) reportHeld(target, stop.nextOffset());
                return Optional.of(
                                new OffsetMove(topic, target, begin, stop.nextOffset(), clearCount, search.lastRead()))
                        .filter(_ -> stop.nextOffset() >= there.pullOffset());
            });
        });
    }

    /// Fails if the group's offsets have gone back at either site. Offsets read before a data loss must not be
    /// applied to messages read after it.
    private CompletableFuture<Void> confirm(MirroredTopic topic, Seen seen) {
        if (parts.timer().nanos() - seen.askedNanos < MirrorParts.HISTORY_CHANGE.toNanos()) return Steps.done();
        return source.progress(group).thenAcceptBoth(destination.progress(group), (here, there) -> {
            if (hasGoneBack(offsets(topic, seen.here), here) || hasGoneBack(offsets(topic, seen.there), there))
                throw new SiteException(
                        SiteException.Kind.BUSY, "its offsets in " + topic.name() + " went back meanwhile");
        });
    }

    private static boolean hasGoneBack(Map<MessageQueue, Long> before, Map<MessageQueue, ConsumeStats.Progress> now) {
        return before.entrySet().stream()
                .anyMatch(queue -> now.getOrDefault(queue.getKey(), NONE).oldestOffset() < queue.getValue());
    }

    /// Notifies the operator that the group's destination offset cannot advance past a message that it has not
    /// consumed in either cluster. This is reported only once per queue, because it is common when mirroring in
    /// both directions.
    private void reportHeld(MessageQueue target, long offset) {
        if (reported.add(target))
            parts.notes()
                    .accept(
                            "group " + group + " stays at offset " + offset + " of " + MirrorParts.text(target)
                                    + " at the destination: it has not consumed that message at either site."
                                    + " It will receive all later messages, including those it has already consumed at the source");
    }

    /// Returns the source queues into which a mirror in the opposite direction may copy the target queue.
    private static List<MessageQueue> partners(MirroredTopic topic, MessageQueue target, Round round) {
        var recorded = PairRegistry.of(topic.name(), round.reversePairs).values();
        return Stream.concat(recorded.stream(), Stream.of(topic.defaultReversePairs()))
                .flatMap(pairs -> pairs.of(target).stream())
                .filter(queue -> topic.copiers().containsKey(queue))
                .distinct()
                .toList();
    }

    private Function<QueueScan.Entry, CompletableFuture<Boolean>> others(
            MessageQueue target, List<MessageQueue> partners, Map<MessageQueue, Long> offsets) {
        Function<QueueScan.Entry, CompletableFuture<Boolean>> any = _ -> completedFuture(false);
        for (var partner : partners) {
            var origin = new ConsumedCopies.Origin(
                    parts.source().scan(partner),
                    offsets.getOrDefault(partner, 0L),
                    millis -> parts.source().offsetAt(partner, millis));
            var copies = consumedCopies.computeIfAbsent(
                    new Way(target, partner), _ -> new ConsumedCopies(mark -> mark.names(target)));
            var before = any;
            any = message -> before.apply(message)
                    .thenCompose(isThere -> isThere ? completedFuture(true) : copies.has(message, origin));
        }
        return any;
    }
}
