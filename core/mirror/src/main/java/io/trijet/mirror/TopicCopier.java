// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.Attributes;
import io.trijet.protocol.body.TopicConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Creates the source's topics at the destination with their type and retention, and reports where these differ. An
/// existing topic is changed only if it has no type, as when a producer has created it.
final class TopicCopier {
    /// The attributes that are copied, most widely supported first. RocketMQ has no size limit, and its version 4
    /// ignores all attributes.
    private static final List<String> ATTRIBUTES =
            List.of(TopicConfig.MESSAGE_TYPE, Attributes.RESERVE_TIME, Attributes.RESERVE_SIZE);

    /// A topic of the source. `isStrict` is true for a priority topic on a single broker name; priorities apply
    /// only within a broker name.
    record Model(TopicConfig config, boolean isStrict) {
        static Model of(SortedMap<String, TopicConfig> byBroker) {
            var config = byBroker.values().stream()
                    .filter(topic -> !topic.messageType().isEmpty())
                    .findFirst()
                    .orElse(byBroker.firstEntry().getValue());
            return new Model(config, config.hasPriorities() && byBroker.size() == 1);
        }

        String name() {
            return config.name();
        }
    }

    private final SiteCatalog destination;
    private final MirrorNotes notes;
    /// The topics whose creation has failed, and which some broker names may therefore lack.
    private final Set<String> unfinished = new HashSet<>();
    /// The topics whose type was sent but has not appeared. A broker that ignores or rejects the type is not sent
    /// it again.
    private final Set<String> typeSent = new HashSet<>();

    TopicCopier(SiteCatalog destination, MirrorNotes notes) {
        this.destination = destination;
        this.notes = notes;
    }

    /// Creates the missing topics, sets missing types, and returns all topics of the destination. `whenMissing`
    /// receives the name of a topic before it is created.
    CompletableFuture<SortedMap<String, SortedMap<String, TopicConfig>>> ensure(
            List<Model> topics, Consumer<String> whenMissing) {
        return destination
                .topics()
                .thenCompose(there -> {
                    unfinished.retainAll(there.keySet());
                    typeSent.retainAll(there.keySet());
                    var changes = new ArrayList<Supplier<CompletableFuture<Void>>>();
                    for (var topic : topics) {
                        var copies = there.getOrDefault(topic.name(), new TreeMap<>());
                        if (copies.isEmpty()) whenMissing.accept(topic.name());
                        if (copies.isEmpty() || unfinished.contains(topic.name())) changes.add(() -> create(topic));
                        else if (untyped(topic, copies).isEmpty()) typeSent.remove(topic.name());
                        else if (!typeSent.contains(topic.name())) changes.add(() -> setType(topic, copies));
                    }
                    if (changes.isEmpty()) return completedFuture(there);
                    return Steps.inTurn(changes, Supplier::get).thenCompose(_ -> destination.topics());
                })
                .thenApply(there -> {
                    for (var topic : topics) compareAll(topic, there.getOrDefault(topic.name(), new TreeMap<>()));
                    return there;
                });
    }

    private CompletableFuture<Void> create(Model topic) {
        unfinished.add(topic.name());
        var attributes = ATTRIBUTES.stream()
                .filter(name -> topic.config.attributes().containsKey(name))
                .map(name -> "+" + name + "=" + topic.config.attributes().get(name))
                .toList();
        var created = destination
                .calls()
                .brokerNames()
                .thenCompose(brokers -> Steps.all(
                        topic.isStrict ? brokers.subList(0, 1) : brokers,
                        broker -> put(broker, topic.config, attributes)))
                .thenRun(() -> unfinished.remove(topic.name()));
        return orReport(created, "topic " + topic.name() + " cannot be created");
    }

    private static List<Map.Entry<String, TopicConfig>> untyped(Model topic, Map<String, TopicConfig> copies) {
        return copies.entrySet().stream()
                .filter(copy -> copy.getValue().messageType().isEmpty()
                        && !topic.config.messageType().isEmpty())
                .toList();
    }

    private CompletableFuture<Void> setType(Model topic, Map<String, TopicConfig> copies) {
        var type = "+" + TopicConfig.MESSAGE_TYPE + "=" + topic.config.messageType();
        var changed = Steps.inTurn(
                untyped(topic, copies), copy -> destination.changeTopic(copy.getKey(), copy.getValue(), type));
        return orReport(changed, "the type of topic " + topic.name() + " cannot be set")
                .thenRun(() -> typeSent.add(topic.name()));
    }

    /// Turns a permanent failure into a notice, so that a rejected topic does not block the others.
    private CompletableFuture<Void> orReport(CompletableFuture<Void> change, String what) {
        return Steps.orElse(change, failure -> {
            if (failure.isTransient()) throw failure;
            notes.once(what + " at the destination: " + failure.why());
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

    private void compareAll(Model topic, Map<String, TopicConfig> copies) {
        for (var copy : copies.values()) compare(topic.config, copy);
        if (topic.isStrict && copies.size() > 1)
            notes.once("warning: topic " + topic.name() + " is on one broker name at the source, but on "
                    + copies.size() + " at the destination, where its priorities are not strict");
    }

    private void compare(TopicConfig topic, TopicConfig copy) {
        for (var name : ATTRIBUTES) {
            var wanted = topic.attributes().get(name);
            var actual = copy.attributes().getOrDefault(name, "none");
            if (wanted != null && !wanted.equals(actual))
                notes.once("warning: topic " + topic.name() + " has " + name + "=" + wanted + " at the source, but "
                        + actual + " at the destination");
        }
    }
}
