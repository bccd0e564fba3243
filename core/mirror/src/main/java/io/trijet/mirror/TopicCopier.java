// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.body.TopicConfig;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Creates the source's topics at the destination with their type and retention, and reports where these differ. An
/// existing topic is never changed.
final class TopicCopier {
    /// What fewer brokers know comes later: RocketMQ has no size, and its version 4 ignores all.
    private static final List<String> ATTRIBUTES =
            List.of(TopicConfig.MESSAGE_TYPE, Attributes.RESERVE_TIME, Attributes.RESERVE_SIZE);

    private final SiteCatalog destination;
    private final Consumer<String> notes;
    /// Those that some broker names may still lack.
    private final Set<String> unfinished = new HashSet<>();
    private final Set<String> reported = new HashSet<>();

    TopicCopier(SiteCatalog destination, Consumer<String> notes) {
        this.destination = destination;
        this.notes = notes;
    }

    /// Returns the destination's topics after that.
    CompletableFuture<SortedMap<String, SortedMap<String, TopicConfig>>> ensure(List<TopicConfig> topics) {
        return destination
                .topics()
                .thenCompose(there -> {
                    var missing = new ArrayDeque<>(topics);
                    missing.removeIf(topic -> there.containsKey(topic.name()) && !unfinished.contains(topic.name()));
                    if (missing.isEmpty()) return completedFuture(there);
                    return Steps.during(() -> !missing.isEmpty(), () -> create(missing.remove()))
                            .thenCompose(_ -> destination.topics());
                })
                .thenApply(there -> {
                    for (var topic : topics)
                        there.getOrDefault(topic.name(), new TreeMap<>())
                                .values()
                                .forEach(copy -> compare(topic, copy));
                    return there;
                });
    }

    /// A topic that is rejected does not block the others.
    private CompletableFuture<Void> create(TopicConfig topic) {
        unfinished.add(topic.name());
        var attributes = ATTRIBUTES.stream()
                .filter(name -> topic.attributes().containsKey(name))
                .map(name -> "+" + name + "=" + topic.attributes().get(name))
                .toList();
        return Steps.orElse(
                destination
                        .onEach(broker -> put(broker, topic, attributes))
                        .thenRun(() -> unfinished.remove(topic.name())),
                failure -> {
                    if (failure.kind() == SiteException.Kind.UNREACHABLE || failure.kind() == SiteException.Kind.BUSY)
                        throw failure;
                    report("topic " + topic.name() + " cannot be created at the destination: " + failure.why());
                    return Steps.done();
                });
    }

    /// Retries without the last attribute as long as the broker rejects the request. A broker that is merely busy
    /// must not get fewer attributes.
    private CompletableFuture<Boolean> put(String broker, TopicConfig topic, List<String> attributes) {
        return Steps.orElse(destination.putTopic(broker, topic, String.join(",", attributes)), failure -> {
            if (attributes.isEmpty() || failure.kind() != SiteException.Kind.REFUSED) throw failure;
            return put(broker, topic, attributes.subList(0, attributes.size() - 1));
        });
    }

    private void compare(TopicConfig topic, TopicConfig copy) {
        for (var name : ATTRIBUTES) {
            var wanted = topic.attributes().get(name);
            var actual = copy.attributes().getOrDefault(name, "none");
            if (wanted != null && !wanted.equals(actual))
                report("warning: topic " + topic.name() + " has " + name + "=" + wanted + " at the source, but "
                        + actual + " at the destination");
        }
    }

    private void report(String note) {
        if (reported.add(note)) notes.accept(note);
    }
}
