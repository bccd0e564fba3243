// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.edit.client;

import io.trijet.protocol.Fields;
import io.trijet.protocol.Previews;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.ScopedSettings;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.EditResult;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.protocol.json.Json;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/// One preview or application of edits in a cluster that does not accept edit requests.
///
/// It reads the edited resources immediately before writing, compares them with the expected state, and merges the
/// edits as the controller would. Unlike the controller it is not atomic: it can overwrite a change made between its
/// read and its write, and can stop between two broker names. Its previews omit users and policies, and check no
/// limits.
final class LegacyEdits {
    private final LegacyCalls calls;
    private final LegacyTable<TopicConfig> topics;
    private final LegacyTable<GroupConfig> groups;
    private final SortedMap<String, SortedMap<String, String>> settings = new TreeMap<>();

    /// The effect of the edits merged so far, by resource.
    private final Map<String, Difference> differences = new LinkedHashMap<>();

    LegacyEdits(LegacyCalls calls) {
        this.calls = calls;
        topics = LegacyTable.ofTopics(calls);
        groups = LegacyTable.ofGroups(calls);
    }

    CompletableFuture<EditResult> preview(List<Edit> edits) {
        return calls.result(compare(edits).thenApply(found -> Previews.of(calls.brokers(), found)));
    }

    /// Applies the edits. A resource is read first only if its edit must be merged with the current config or has
    /// an expected state. Other edits therefore need no read permission.
    CompletableFuture<EditResult> apply(List<Edit> edits, ExpectedState expected) {
        if (expected.digests().isEmpty() && edits.stream().allMatch(LegacyEdits::setsWholeGroup))
            return overwrite(edits);
        var compared = edits.stream()
                .filter(edit ->
                        edit instanceof Edit.Put<?> || expected.digests().containsKey(edit.resource()))
                .toList();
        return calls.result(compare(compared).thenCompose(found -> {
            for (var difference : found)
                if (difference.isChange() && !expected.matches(difference))
                    throw LegacyCalls.abort(new EditRejection.Conflict(
                            ResponseCode.EDIT_CONFLICT, difference.resource() + " has changed since it was read"));
            var ofConfigs = found.stream()
                    .filter(each -> !(each instanceof Difference.OfValues))
                    .toList();
            return new LegacyWrites(calls, edits)
                    .write(ofConfigs)
                    .thenApply(_ -> new EditResult.Applied(calls.brokers(), ofConfigs));
        }));
    }

    /// Returns whether the edit overwrites a group's whole config, so that the RocketMQ request does not depend on
    /// the current config.
    private static boolean setsWholeGroup(Edit edit) {
        return edit instanceof Edit.PutGroup(var initial, var patch, var mode, BrokerSelection.All _)
                && mode == Edit.Mode.CREATE_OR_ALTER
                && patch.validate(initial).isEmpty()
                && patch.equals(ConfigPatch.allOf(patch.applyTo(initial)));
    }

    /// Writes groups without downloading the list of all groups. The result has no differences, because the
    /// previous configs are unknown.
    private CompletableFuture<EditResult> overwrite(List<Edit> edits) {
        return calls.result(LegacyCalls.done()
                .thenRun(() -> edits.forEach(this::merge))
                .thenCompose(_ -> new LegacyWrites(calls, edits).write(List.copyOf(differences.values())))
                .thenApply(_ -> new EditResult.Applied(calls.brokers(), List.of())));
    }

    private CompletableFuture<List<Difference>> compare(List<Edit> edits) {
        return topics.read(names(edits, edit -> edit instanceof Edit.PutTopic || edit instanceof Edit.DeleteTopic))
                .thenCompose(_ -> groups.read(
                        names(edits, edit -> edit instanceof Edit.PutGroup || edit instanceof Edit.DeleteGroup)))
                .thenCompose(_ -> edits.stream().anyMatch(Edit.AlterSettings.class::isInstance)
                        ? readSettings()
                        : LegacyCalls.done())
                .thenApply(_ -> {
                    edits.forEach(this::merge);
                    return List.copyOf(differences.values());
                });
    }

    private static List<String> names(List<Edit> edits, Predicate<Edit> isOfTable) {
        return edits.stream()
                .filter(isOfTable)
                .map(edit -> ((Edit.OfConfig<?>) edit).name())
                .distinct()
                .toList();
    }

    private CompletableFuture<Void> readSettings() {
        return calls.sendToAnyNode(RequestCode.GET_SETTINGS, Fields.NONE, Response.NO_BODY)
                .thenApply(
                        response -> LegacyCalls.decode(response, all -> ScopedSettings.fromJson(Json.read(all.body()))))
                .thenAccept(all -> settings.putAll(all.scopes()));
    }

    private void merge(Edit edit) {
        switch (edit) {
            case Edit.PutTopic put -> mergeTopic(put);
            case Edit.DeleteTopic delete -> mergeTopic(delete);
            case Edit.PutGroup put -> mergeGroup(put);
            case Edit.DeleteGroup delete -> mergeGroup(delete);
            case Edit.AlterSettings alter -> mergeSettings(alter);
            case Edit.OfAccess _ -> {}
        }
    }

    private void mergeTopic(Edit.OfConfig<TopicConfig> edit) {
        var before = topics.onEach(edit.name());
        var current = differences.get(edit.resource()) instanceof Difference.OfTopic earlier ? earlier.after() : before;
        differences.put(
                edit.resource(),
                new Difference.OfTopic(edit.name(), before, after(edit, current, ResponseCode.TOPIC_NOT_EXIST)));
    }

    private void mergeGroup(Edit.OfConfig<GroupConfig> edit) {
        var before = groups.onEach(edit.name());
        var current = differences.get(edit.resource()) instanceof Difference.OfGroup earlier ? earlier.after() : before;
        differences.put(
                edit.resource(),
                new Difference.OfGroup(
                        edit.name(), before, after(edit, current, ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST)));
    }

    private void mergeSettings(Edit.AlterSettings edit) {
        var before = settings.getOrDefault(edit.scope().toString(), Collections.emptySortedMap());
        var current =
                differences.get(edit.resource()) instanceof Difference.OfValues earlier ? earlier.after() : before;
        var after = new TreeMap<>(current);
        edit.change().removed().forEach(after::remove);
        after.putAll(edit.change().set());
        differences.put(edit.resource(), new Difference.OfValues(edit.resource(), before, after));
    }

    /// Returns the configs after the edit. Aborts the operation on errors that the client must detect itself
    /// because no broker would report them.
    private <C extends NamedConfig<C>> SortedMap<String, C> after(
            Edit.OfConfig<C> edit, SortedMap<String, C> current, int missingCode) {
        var selected = edit.brokers().resolve(current.keySet(), calls.brokers());
        if (!calls.brokers().containsAll(selected))
            throw invalid("broker names must be among " + calls.brokers() + ", were " + selected);
        if (edit instanceof Edit.Put<C> put) {
            var fault = put.patch().validate(put.initial());
            if (fault.isPresent()) throw invalid(fault.get().message());
            if (put.mode() == Edit.Mode.ALTER && current.isEmpty())
                throw LegacyCalls.abort(new EditRejection.NotFound(missingCode, edit.resource() + " does not exist"));
        }
        return edit.applyTo(current, calls.brokers());
    }

    private static RuntimeException invalid(String remark) {
        return LegacyCalls.abort(new EditRejection.Invalid(ResponseCode.INVALID_PARAMETER, remark));
    }
}
