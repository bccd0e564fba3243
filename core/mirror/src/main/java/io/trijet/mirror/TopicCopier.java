// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.EditRequest;
import io.trijet.protocol.Permission;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.setting.Setting;
import io.trijet.protocol.setting.TopicSettings;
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
import java.util.stream.Gatherers;

/// Creates the source's topics at the destination with their type and retention, and reports where these differ. An
/// existing topic is changed only if it has no type, as when a producer has created it.
final class TopicCopier {
    /// The attributes that are copied, most widely supported first. RocketMQ has no size limit, and its version 4
    /// ignores all attributes.
    private static final List<String> ATTRIBUTES =
            TopicSettings.ALL.attributes().stream().map(Setting::storedName).toList();

    /// A topic of the source. `isStrict` is true for a priority topic on a single shard; priorities apply only
    /// within a shard.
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

        /// Returns the config with which the topic is created at the destination, without its attributes.
        private TopicConfig initial() {
            return new TopicConfig(
                    name(),
                    config.readQueues(),
                    config.readQueues(),
                    Permission.READ_WRITE,
                    0,
                    config.ordered(),
                    new TreeMap<>());
        }

        private List<String> copiedAttributes() {
            return ATTRIBUTES.stream()
                    .filter(name -> config.attributes().containsKey(name))
                    .toList();
        }
    }

    /// A topic to create on the destination shards that lack it. `attributes` names the attributes to copy.
    /// `copies` has the topic's existing configs on other destination shards; the first one, if any, serves as the
    /// template.
    private record Creation(Model topic, SortedMap<String, TopicConfig> copies, List<String> attributes) {
        Edit.PutTopic edit(List<String> brokers) {
            var patch = ConfigPatch.NONE;
            for (var name : topic.copiedAttributes()) {
                if (!attributes.contains(name)) patch = patch.withoutAttribute(name);
                else if (copies.isEmpty())
                    patch = patch.withAttribute(name, topic.config.attributes().getOrDefault(name, ""));
            }
            var selection = topic.isStrict ? BrokerSelection.of(brokers.getFirst()) : BrokerSelection.ALL;
            return new Edit.PutTopic(topic.initial(), patch, Edit.Mode.CREATE_IF_MISSING, selection);
        }

        Difference difference(List<String> brokers) {
            return new Difference.OfTopic(topic.name(), copies, edit(brokers).applyTo(copies, brokers));
        }

        Creation withoutLastAttribute() {
            return new Creation(topic, copies, attributes.subList(0, attributes.size() - 1));
        }
    }

    private final SiteCatalog destination;
    private final SiteEdits edits;
    private final MirrorNotes notes;
    /// The topics whose creation has failed. RocketMQ creates a topic broker by broker, so some may lack it.
    private final Set<String> unfinished = new HashSet<>();
    /// The topics whose message type was sent to the destination but has not taken effect. It is not sent again,
    /// because the broker ignores or rejects it.
    private final Set<String> typeSent = new HashSet<>();

    TopicCopier(SiteCatalog destination, MirrorNotes notes) {
        this.destination = destination;
        this.notes = notes;
        edits = new SiteEdits(destination.calls());
    }

    /// Creates the missing topics, sets missing types, and returns all topics of the destination. `whenMissing`
    /// receives the name of a topic before it is created.
    CompletableFuture<SortedMap<String, SortedMap<String, TopicConfig>>> ensure(
            List<Model> topics, Consumer<String> whenMissing) {
        return destination
                .topics()
                .thenCompose(there -> {
                    var changes = plan(topics, there, whenMissing);
                    if (changes.isEmpty()) return completedFuture(there);
                    return Steps.inTurn(changes, Supplier::get).thenCompose(_ -> destination.topics());
                })
                .thenApply(there -> {
                    for (var topic : topics) compareAll(topic, there.getOrDefault(topic.name(), new TreeMap<>()));
                    return there;
                });
    }

    private List<Supplier<CompletableFuture<Void>>> plan(
            List<Model> topics, Map<String, SortedMap<String, TopicConfig>> there, Consumer<String> whenMissing) {
        unfinished.retainAll(there.keySet());
        typeSent.retainAll(there.keySet());
        var changes = new ArrayList<Supplier<CompletableFuture<Void>>>();
        var creations = new ArrayList<Creation>();
        for (var topic : topics) {
            var copies = there.getOrDefault(topic.name(), new TreeMap<>());
            if (copies.isEmpty()) whenMissing.accept(topic.name());
            if (copies.isEmpty() || isPartlyCreated(topic, copies))
                creations.add(new Creation(topic, copies, topic.copiedAttributes()));
            else if (untyped(topic, copies).isEmpty()) typeSent.remove(topic.name());
            else if (!typeSent.contains(topic.name())) changes.add(() -> setType(topic, copies));
        }
        creations.stream()
                .gather(Gatherers.windowFixed(EditRequest.MAX_EDITS))
                .forEach(batch -> changes.add(() -> createBatch(batch)));
        return changes;
    }

    /// Returns whether the topic at the destination looks like the remainder of this mirror's failed attempt to
    /// create it, rather than an unrelated topic with the same name.
    private boolean isPartlyCreated(Model topic, Map<String, TopicConfig> copies) {
        return unfinished.contains(topic.name())
                && !topic.isStrict
                && copies.values().stream()
                        .allMatch(copy -> copy.withAttributes(new TreeMap<>()).equals(topic.initial()));
    }

    /// Creates the topics together, or one by one if the batch is rejected. Batching matters with RocketMQ 4, where
    /// applying any list of edits first downloads all topics.
    private CompletableFuture<Void> createBatch(List<Creation> batch) {
        var together = Steps.orElse(tryCreate(batch), failure -> {
            if (failure.isTransient()) throw failure;
            return completedFuture(false);
        });
        return together.thenCompose(isCreated -> isCreated
                ? Steps.done()
                : Steps.inTurn(
                        batch, one -> orReport(create(one), "topic " + one.topic.name() + " cannot be created")));
    }

    /// Creates one topic. After each rejection, drops the least widely supported attribute and retries. Other
    /// failures, such as a busy broker, are rethrown.
    private CompletableFuture<Boolean> create(Creation creation) {
        return Steps.orElse(tryCreate(List.of(creation)), failure -> {
            if (creation.attributes.isEmpty() || failure.kind() != SiteException.Kind.REFUSED) throw failure;
            return create(creation.withoutLastAttribute());
        });
    }

    /// Creates the topics. Returns false if one of them has changed since it was listed.
    private CompletableFuture<Boolean> tryCreate(List<Creation> creations) {
        for (var creation : creations) unfinished.add(creation.topic.name());
        return edits.brokerNames()
                .thenCompose(brokers -> edits.applyIfUnchanged(
                        creations.stream()
                                .map(creation -> creation.edit(brokers))
                                .toList(),
                        creations.stream()
                                .map(creation -> creation.difference(brokers))
                                .toList()))
                .thenApply(isCreated -> {
                    if (isCreated) for (var creation : creations) unfinished.remove(creation.topic.name());
                    return isCreated;
                });
    }

    /// Returns the destination shards on which the topic has no message type, although it has one at the source.
    private static List<String> untyped(Model topic, Map<String, TopicConfig> copies) {
        if (topic.config.messageType().isEmpty()) return List.of();
        return copies.entrySet().stream()
                .filter(copy -> copy.getValue().messageType().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Sets the missing type. If the topic has changed since it was listed, the next round decides again.
    private CompletableFuture<Void> setType(Model topic, SortedMap<String, TopicConfig> copies) {
        var brokers = untyped(topic, copies);
        var type = ConfigPatch.NONE.withAttribute(TopicConfig.MESSAGE_TYPE, topic.config.messageType());
        var edit = new Edit.PutTopic(topic.initial(), type, Edit.Mode.ALTER, new BrokerSelection.Named(brokers));
        var planned = new Difference.OfTopic(topic.name(), copies, edit.applyTo(copies, brokers));
        return orReport(
                        edits.applyIfUnchanged(List.of(edit), List.of(planned)),
                        "the type of topic " + topic.name() + " cannot be set")
                .thenAccept(isSettled -> {
                    if (isSettled) typeSent.add(topic.name());
                });
    }

    /// Returns the result of the change. A permanent failure is reported to the operator and yields true, so that
    /// one rejected topic does not block the others.
    private CompletableFuture<Boolean> orReport(CompletableFuture<Boolean> change, String what) {
        return Steps.orElse(change, failure -> {
            if (failure.isTransient()) throw failure;
            notes.once(what + " at the destination: " + failure.reason());
            return completedFuture(true);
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
