// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.body.ConsumeStats;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.MessageQueue;
import io.trijet.protocol.name.Names;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/// Translates one consumer group's offsets from the source to the destination (`ProgressSearch`), for every queue of
/// the topics that it consumes: without an offset the group might start at the end of a queue.
final class OffsetTranslator {
    private static final ConsumeStats.Progress NONE = new ConsumeStats.Progress(0, 0, 0, 0);

    /// What a round has found out. `waysBack` are the pairs of mirrors into the source, by their keys.
    record Round(
            List<MirroredTopic> topics,
            SortedMap<String, QueuePairs> waysBack,
            ConcurrencyLimiter turns,
            boolean isLast) {}

    /// Offsets at the source that were translated for these queues when all before them was copied.
    private record Done(Map<MessageQueue, Long> offsets, List<MessageQueue> targets) {}

    private record Way(MessageQueue target, MessageQueue partner) {}

    private final MirrorParts parts;
    private final SiteCatalog destination;
    private final String group;
    private final Map<String, Done> translated = new HashMap<>();
    private final Map<Way, ConsumedCopies> consumedCopies = new HashMap<>();
    private final Set<MessageQueue> reported = new HashSet<>();

    OffsetTranslator(MirrorParts parts, String group) {
        this.parts = parts;
        this.group = group;
        destination = new SiteCatalog(parts.destination().calls());
    }

    CompletableFuture<Void> copy(GroupConfig config, Round round) {
        return new SiteCatalog(parts.source().calls()).progress(group).thenCompose(here -> {
            var read = round.topics.stream()
                    .filter(topic -> !offsets(topic, here).isEmpty())
                    .toList();
            if (round.isLast && !read.isEmpty()) reportRetries(here);
            var moved = read.stream()
                    .filter(topic -> round.isLast
                            || !new Done(offsets(topic, here), topic.targets()).equals(translated.get(topic.name())))
                    .toList();
            if (moved.isEmpty()) return Steps.done();
            return destination.hasConsumers(group).thenCompose(isBusy -> {
                // Consumers that are active at the destination take precedence.
                if (isBusy && round.isLast)
                    parts.notes()
                            .accept("warning: group " + group
                                    + " has consumers at the destination, so its offsets are not copied");
                return isBusy
                        ? Steps.done()
                        : known(config)
                                .thenCompose(there ->
                                        Steps.all(moved, topic -> copy(topic, offsets(topic, here), there, round)))
                                .thenAccept(_ -> {});
            });
        });
    }

    /// At the oldest message that is not consumed: a group that pops acknowledges in any order.
    private static Map<MessageQueue, Long> offsets(
            MirroredTopic topic, SortedMap<MessageQueue, ConsumeStats.Progress> progress) {
        var offsets = new HashMap<MessageQueue, Long>();
        progress.forEach((queue, one) -> {
            if (queue.topic().equals(topic.name())) offsets.put(queue, one.oldestOffset());
        });
        return offsets;
    }

    private void reportRetries(Map<MessageQueue, ConsumeStats.Progress> here) {
        long count = here.entrySet().stream()
                .filter(queue -> Names.isRetryTopic(queue.getKey().topic()))
                .mapToLong(queue -> Math.max(
                        0, queue.getValue().brokerOffset() - queue.getValue().oldestOffset()))
                .sum();
        if (count > 0)
            parts.notes()
                    .accept("warning: " + count + " retry messages of group " + group
                            + " are pending at the source and are not copied");
    }

    private CompletableFuture<SortedMap<MessageQueue, ConsumeStats.Progress>> known(GroupConfig config) {
        return destination
                .progress(group)
                .thenCompose(there ->
                        there.isEmpty() ? destination.putGroup(config).thenApply(_ -> there) : completedFuture(there));
    }

    private CompletableFuture<Boolean> copy(
            MirroredTopic topic,
            Map<MessageQueue, Long> offsets,
            Map<MessageQueue, ConsumeStats.Progress> there,
            Round round) {
        var done = new Done(offsets, topic.targets());
        boolean isCopied = topic.unpaired().isEmpty()
                && topic.copiers().entrySet().stream()
                        .allMatch(copier -> copier.getValue().copiedTo() >= offsets.getOrDefault(copier.getKey(), 0L));
        return Steps.all(
                        done.targets,
                        target -> round.turns.take(() -> {
                            var source = new ProgressSearch.AtSource(
                                    parts.name(),
                                    mark -> offsets.getOrDefault(
                                            new MessageQueue(topic.name(), mark.brokerName(), mark.queueId()), 0L),
                                    others(target, partners(topic, target, round), offsets));
                            var search =
                                    new ProgressSearch(parts.destination().scan(target), topic.index(target), source);
                            return move(target, search, there.getOrDefault(target, NONE));
                        }))
                .thenApply(_ -> {
                    if (isCopied) translated.put(topic.name(), done);
                    return isCopied;
                });
    }

    /// It is never put back; a group that pops there goes on behind all that it was given.
    private CompletableFuture<Boolean> move(MessageQueue target, ProgressSearch search, ConsumeStats.Progress there) {
        var queues = parts.destination();
        return queues.extent(target)
                .thenCompose(extent -> search.stop(Math.max(there.oldestOffset(), extent.begin()), extent.end()))
                .thenCompose(stop -> queues.committed(group, target).thenCompose(committed -> {
                    if (stop.isHeld()) reportHeld(target, stop.nextOffset());
                    if (stop.nextOffset() <= committed || stop.nextOffset() < there.pullOffset())
                        return completedFuture(false);
                    return queues.commit(group, target, stop.nextOffset())
                            .thenCompose(_ -> queues.committed(group, target))
                            .thenApply(safe -> {
                                if (safe < stop.nextOffset())
                                    throw new SiteException(
                                            SiteException.Kind.BUSY,
                                            "the offset commit for " + MirrorParts.text(target)
                                                    + " did not take effect");
                                return true;
                            });
                }));
    }

    /// With mirrors in both directions most rounds stop at a message that is still in transit, so this is reported
    /// only once.
    private void reportHeld(MessageQueue target, long offset) {
        if (reported.add(target))
            parts.notes()
                    .accept(
                            "group " + group + " stays at offset " + offset + " of " + MirrorParts.text(target)
                                    + " at the destination: it has not consumed that message at either site."
                                    + " It will receive all later messages, including those it has already consumed at the source");
    }

    /// The source queues into which a mirror in the opposite direction may copy the target queue.
    private static List<MessageQueue> partners(MirroredTopic topic, MessageQueue target, Round round) {
        var prefix = PairRegistry.key(topic.name(), "");
        var recorded =
                round.waysBack.subMap(prefix, prefix + Character.MAX_VALUE).values();
        return Stream.concat(recorded.stream(), Stream.of(topic.usualWayBack()))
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
