// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.name.Names;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Finds the topics and queues to mirror, pairs them, and starts their copiers. A pair is recorded at the destination
/// before any message is copied through it.
final class TopicPairing {
    private final QueueCopier.Shared shared;
    private final MirrorParts parts;
    private final NamePattern wanted;
    private final Optional<NamePattern> copyBack;
    private final Consumer<QueueCopier> runner;
    private final TopicCopier creator;
    private final PairRegistry registry;
    private final SortedMap<String, MirroredTopic> topics = new TreeMap<>();
    private boolean isRejectionReported;

    TopicPairing(
            QueueCopier.Shared shared,
            NamePattern wanted,
            Optional<NamePattern> copyBack,
            Consumer<QueueCopier> runner) {
        this.copyBack = copyBack;
        this.shared = shared;
        this.wanted = wanted;
        this.runner = runner;
        parts = shared.parts();
        creator = new TopicCopier(new SiteCatalog(parts.destination().calls()), parts.notes());
        registry = new PairRegistry(parts.destination().calls());
    }

    List<MirroredTopic> topics() {
        return List.copyOf(topics.values());
    }

    /// Discovers the source's topics, creates them at the destination and starts new copiers. Calls must not
    /// overlap. The source's queues appear in reports even if the destination does not respond.
    CompletableFuture<Void> discover() {
        return new SiteCatalog(parts.source().calls())
                .topics()
                .thenCompose(all -> {
                    all.entrySet()
                            .removeIf(topic -> !isWanted(topic.getKey())
                                    || MirroredTopic.counts(topic.getValue()).isEmpty());
                    forgetAllBut(all.keySet());
                    all.forEach((name, byBroker) ->
                            topics.computeIfAbsent(name, this::newTopic).atSource(MirroredTopic.counts(byBroker)));
                    return creator.ensure(
                            all.values().stream().map(TopicCopier.Model::of).toList(),
                            name -> Objects.requireNonNull(topics.get(name)).startOver());
                })
                .thenCompose(there -> registry.readValues().thenCompose(recorded -> {
                    recorded.forEach(this::reportUnlisted);
                    var left = new ArrayDeque<>(topics.values());
                    for (var topic : left)
                        topic.atDestination(MirroredTopic.counts(there.getOrDefault(topic.name(), new TreeMap<>())));
                    return Steps.repeatWhile(() -> !left.isEmpty(), () -> pair(left.remove(), recorded));
                }));
    }

    /// Warns about shards that were mirrored earlier but are missing from the source's broker list. RocketMQ does
    /// not list brokers that are down, so a broker that is down when the mirror starts would otherwise go
    /// unnoticed.
    private void reportUnlisted(String key, String pairs) {
        if (PairRegistry.topicOf(key, parts.name()).filter(this::isWanted).isEmpty()) return;
        for (var broker : QueuePairs.parse(pairs).bySource().keySet())
            if (!parts.source().calls().wasListed(broker))
                parts.notes()
                        .once("warning: the source does not list " + broker + ", which was mirrored earlier."
                                + " If it is only down, its messages and offsets are not copied until it returns");
    }

    private boolean isWanted(String name) {
        return wanted.matches(name)
                && !Names.isSystemTopic(name)
                && !Names.isRetryTopic(name)
                && !Names.isDeadLetterTopic(name);
    }

    private void forgetAllBut(Set<String> names) {
        for (var topic : topics()) {
            if (names.contains(topic.name())) continue;
            parts.notes()
                    .accept("warning: the source no longer lists topic " + topic.name()
                            + ": it is not copied until it is listed again");
            topic.copiers().values().forEach(QueueCopier::stop);
            topics.remove(topic.name());
        }
    }

    private CompletableFuture<Void> pair(MirroredTopic topic, Map<String, String> all) {
        var key = PairRegistry.key(topic.name(), parts.name());
        var recorded = all.getOrDefault(key, "");
        var pairs = topic.wanted(QueuePairs.parse(recorded));
        var value = PairRegistry.value(pairs, parts.source().calls().nameServers());
        boolean isKnown = pairs.count() == 0
                || value.equals(recorded)
                || (isRejectionReported && topic.unpaired().isEmpty());
        var written = isKnown ? completedFuture(true) : Steps.orElse(registry.write(key, value), this::notRecorded);
        return written.thenRun(() -> topic.pair(pairs, shared).forEach(runner));
    }

    /// Warns once that the destination refuses to store the queue mapping. Copying continues, because mirrors of
    /// earlier versions did not need that permission.
    private CompletableFuture<Boolean> notRecorded(SiteException failure) {
        if (failure.isTransient()) throw failure;
        if (!isRejectionReported)
            parts.notes()
                    .accept("warning: the destination does not store the queue mapping (" + failure.reason()
                            + "). A mirror that starts after either cluster has grown may map"
                            + " the queues differently, which reorders messages within a queue");
        isRejectionReported = true;
        return completedFuture(false);
    }

    private MirroredTopic newTopic(String name) {
        return new MirroredTopic(name, new CopyBackRule(parts, name, copyBack), parts.tuning());
    }
}
