// SPDX-License-Identifier: Apache-2.0
package io.trijet.mirror;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.trijet.protocol.EditRequest;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Applies changes of the source's group settings, such as a pause, to the destination, and warns where they still
/// differ. It changes neither a group that has consumers there, nor a setting that was changed there.
///
/// The `AgreedSettings` are stored in the destination's key-value table under the group's name. Those of a mirror in
/// the opposite direction are at the source.
final class GroupSettingsCopier {
    private static final String NAMESPACE = "TRIJET_MIRROR_GROUPS";

    /// A group's settings at the source, and on each shard of the destination.
    private record Sides(GroupConfig source, SortedMap<String, GroupConfig> destination) {
        String group() {
            return source.name();
        }
    }

    /// The edits that copy the source's changes of one group, and their expected effect.
    private record Update(Sides sides, List<Edit> edits, Difference planned) {}

    private final MirrorParts parts;
    private final SiteCatalog destination;
    private final Map<String, Sides> handled = new HashMap<>();
    private final Map<String, AgreedSettings> agreed = new HashMap<>();

    GroupSettingsCopier(MirrorParts parts) {
        this.parts = parts;
        destination = new SiteCatalog(parts.destination().calls());
    }

    /// Copies changed settings of the given source groups. A value is recorded as synchronized only after it was
    /// read back, because old brokers ignore some settings.
    CompletableFuture<Void> copy(List<GroupConfig> groups) {
        var names = groups.stream().map(GroupConfig::name).collect(Collectors.toSet());
        handled.keySet().retainAll(names);
        agreed.keySet().retainAll(names);
        if (groups.isEmpty()) return Steps.done();
        var copied = compare(groups)
                .thenCompose(all -> follow(all)
                        .thenCompose(hasActed -> hasActed
                                ? compare(groups)
                                        .thenCompose(after -> follow(after).thenApply(_ -> after))
                                : completedFuture(all)))
                .thenAccept(all -> all.forEach(this::report));
        return orWarn(copied, "warning: changes to group settings are not copied");
    }

    private CompletableFuture<List<Sides>> compare(List<GroupConfig> groups) {
        return destination
                .groups()
                .thenApply(there -> groups.stream()
                        .filter(group -> there.containsKey(group.name()))
                        .map(group -> new Sides(group, there.getOrDefault(group.name(), new TreeMap<>())))
                        .toList());
    }

    /// Handles the groups whose settings have changed at either site. Returns false if there are none.
    private CompletableFuture<Boolean> follow(List<Sides> all) {
        var changed = all.stream()
                .filter(sides -> !sides.equals(handled.get(sides.group())))
                .toList();
        if (changed.isEmpty()) return completedFuture(false);
        for (var sides : changed) agreed.putIfAbsent(sides.group(), new AgreedSettings(0, sides.source.defaults()));
        return Steps.all(
                        List.of(parts.destination(), parts.source()),
                        site -> new SiteTable(site.calls(), NAMESPACE).read(this::learn))
                .thenCompose(_ -> Steps.inTurn(batches(changed), this::followBatch))
                .thenApply(_ -> true);
    }

    private void learn(String group, String text) {
        agreed.computeIfPresent(group, (_, known) -> {
            var read = AgreedSettings.parse(group, text);
            return read.version() > known.version() ? read : known;
        });
    }

    /// Splits the groups into batches that each fit into one request. Batching matters with RocketMQ, where
    /// applying any list of edits first downloads all groups.
    private static List<List<Sides>> batches(List<Sides> groups) {
        int brokers =
                groups.stream().mapToInt(sides -> sides.destination.size()).reduce(1, Math::max);
        return groups.stream()
                .gather(Gatherers.windowFixed(Math.max(1, EditRequest.MAX_EDITS / brokers)))
                .toList();
    }

    /// Updates the groups together, or one by one after a conflict or rejection.
    private CompletableFuture<Void> followBatch(List<Sides> batch) {
        var updates = new ArrayList<Update>();
        return Steps.inTurn(batch, this::storeAgreed)
                .thenCompose(_ -> Steps.inTurn(batch, sides -> plan(sides, updates)))
                .thenCompose(_ -> updates.size() < 2
                        ? completedFuture(false)
                        : Steps.orElse(apply(updates), failure -> {
                            if (failure.isTransient()) throw failure;
                            return completedFuture(false);
                        }))
                .thenCompose(isApplied -> isApplied ? Steps.done() : Steps.inTurn(updates, this::applyOrWarn));
    }

    private CompletableFuture<Void> storeAgreed(Sides sides) {
        var known = Objects.requireNonNull(agreed.get(sides.group()));
        var next = known.updated(sides.source, sides.destination.values());
        var stored = next.equals(known)
                ? Steps.done()
                : orWarn(
                        new SiteTable(destination.calls(), NAMESPACE).write(sides.group(), next.text()),
                        "warning: the destination does not store which group settings were copied, so a restarted mirror may not change them");
        return stored.thenRun(() -> agreed.put(sides.group(), next));
    }

    /// Adds the group's update to `updates`, unless it needs none or has consumers at the destination.
    private CompletableFuture<Void> plan(Sides sides, List<Update> updates) {
        var base = Objects.requireNonNull(agreed.get(sides.group()));
        var edits = new ArrayList<Edit>();
        var after = new TreeMap<String, GroupConfig>();
        sides.destination.forEach((broker, there) -> {
            var merged = base.merged(sides.source, there);
            after.put(broker, merged);
            if (!merged.equals(there))
                edits.add(new Edit.PutGroup(
                        there, ConfigPatch.between(there, merged), Edit.Mode.ALTER, BrokerSelection.of(broker)));
        });
        if (edits.isEmpty()) {
            handled.put(sides.group(), sides);
            return Steps.done();
        }
        var planned = new Difference.OfGroup(sides.group(), sides.destination, after);
        return destination.hasConsumers(sides.group()).thenAccept(isActive -> {
            if (!isActive) updates.add(new Update(sides, edits, planned));
        });
    }

    /// Applies the updates. Returns false if one of the groups has changed at the destination since it was listed.
    private CompletableFuture<Boolean> apply(List<Update> updates) {
        var edits = updates.stream().flatMap(update -> update.edits.stream()).toList();
        var planned = updates.stream().map(Update::planned).toList();
        return new SiteEdits(destination.calls())
                .applyIfUnchanged(edits, planned)
                .thenApply(isApplied -> {
                    if (isApplied) for (var update : updates) handled.put(update.sides.group(), update.sides);
                    return isApplied;
                });
    }

    private CompletableFuture<Void> applyOrWarn(Update update) {
        var group = update.sides.group();
        return Steps.orElse(
                apply(List.of(update)).thenAccept(_ -> {}),
                failure -> warn(failure, "warning: the destination rejects the settings of group " + group)
                        .thenRun(() -> handled.put(group, update.sides)));
    }

    private CompletableFuture<Void> orWarn(CompletableFuture<?> work, String warning) {
        return Steps.orElse(work.thenAccept(_ -> {}), failure -> warn(failure, warning));
    }

    /// Turns a permanent failure into a warning, and rethrows a transient one.
    private CompletableFuture<Void> warn(SiteException failure, String warning) {
        if (failure.isTransient()) throw failure;
        parts.notes().once(warning + " (" + failure.reason() + ")");
        return Steps.done();
    }

    private void report(Sides sides) {
        for (var there : sides.destination.values())
            if (!there.equals(sides.source))
                parts.notes()
                        .once("warning: group " + sides.group() + " has " + text(sides.source, there)
                                + " at the source, but keeps " + text(there, sides.source) + " at the destination"
                                + (there.consumeEnabled() ? "" : ", where it is paused"));
    }

    private static String text(GroupConfig config, GroupConfig other) {
        return Json.write(new JsonObject(AgreedSettings.differing(config, other)));
    }
}
