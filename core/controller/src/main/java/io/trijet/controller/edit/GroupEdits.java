// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.cluster.config.Limit;
import io.trijet.controller.catalog.CatalogDeletions;
import io.trijet.protocol.NameRules;
import io.trijet.protocol.Permission;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Plans the edits of consumer groups. One record creates and alters all of them, on all broker names.
///
/// Missing retry topics are created by the record before it, so a group has its retry topic even if the leader fails
/// between the two.
record GroupEdits(EditContext context, PlanDraft draft) implements ConfigMerge.Rules<GroupConfig> {
    Optional<EditRejection> plan(List<Edit.PutGroup> puts, List<Edit.DeleteGroup> deletions) {
        var merge = new ConfigMerge<>(context, draft.catalog().groupTable(), this);
        var rejection = Rejections.first(puts, merge::add).or(() -> put(merge));
        if (rejection.isEmpty()) deletions.forEach(this::delete);
        return rejection;
    }

    private Optional<EditRejection> put(ConfigMerge<GroupConfig> merge) {
        var changed = new ArrayList<GroupConfig>();
        var retryTopics = new ArrayList<TopicConfig>();
        for (var group : merge.merged()) {
            draft.describe(new Difference.OfGroup(group.name(), group.before(), group.after()));
            var stored = PerBroker.join(context.brokers(), group.after()).orElseThrow();
            var retryTopic = missingRetryTopic(stored);
            retryTopic.ifPresent(retryTopics::add);
            if (group.isChange() || retryTopic.isPresent()) changed.add(stored);
        }
        var rejection = countFault(merge.createdCount(), retryTopics.size());
        if (rejection.isPresent() || changed.isEmpty()) return rejection;
        var put = new StateChange.GroupsPut(changed);
        draft.append(retryTopics.isEmpty() ? List.of(put) : List.of(new StateChange.TopicsPut(retryTopics), put), put);
        return Optional.empty();
    }

    private Optional<TopicConfig> missingRetryTopic(GroupConfig group) {
        var brokers = context.config().shards();
        var name = Names.retryTopic(group.name());
        if (draft.catalog().topicOnEach(brokers, name).size() == brokers.size()) return Optional.empty();
        var topic = TopicConfig.of(name, Math.max(1, group.retryQueues()), Permission.READ_WRITE);
        return Optional.of(draft.catalog().everywhere(brokers, topic));
    }

    private Optional<EditRejection> countFault(long newGroups, long newTopics) {
        if (!context.isValidated()) return Optional.empty();
        int maxGroups = context.config().limits().count(Limit.MAX_SUBSCRIPTION_GROUPS);
        if (newGroups > 0 && draft.catalog().groupCount() + newGroups > maxGroups)
            return Optional.of(Rejections.limitReached(
                    "max-subscription-groups = " + maxGroups + " is reached; raise it, or delete unused groups"));
        int maxTopics = context.config().limits().count(Limit.MAX_TOPICS);
        if (newTopics > 0 && draft.catalog().topicCount() + newTopics > maxTopics)
            return Optional.of(Rejections.limitReached("max-topics = " + maxTopics
                    + " leaves no room for the retry topics; raise it, or delete unused topics"));
        return Optional.empty();
    }

    private void delete(Edit.DeleteGroup edit) {
        var before = draft.catalog().groupOnEach(context.brokers(), edit.name());
        var after = new TreeMap<>(edit.applyTo(before, context.brokers()));
        var deletion = new StateChange.GroupDeleted(edit.name(), edit.cleanOffsets());
        var scope = context.deletionScope(edit.brokers());
        var shards = context.config().shards();
        boolean removesLastConfig = !before.isEmpty() && after.isEmpty();
        if (removesLastConfig && !scope.contains(shards.getFirst()) && isPoppingOnFirstShard(edit.name())) {
            // A deletion record would drop the first shard's pops, so create the group there, as a heartbeat would.
            after.put(shards.getFirst(), before.firstEntry().getValue());
            var moved = PerBroker.join(shards, after).orElseThrow();
            draft.append(List.of(new StateChange.GroupsPut(List.of(moved))), deletion);
        } else {
            draft.append(CatalogDeletions.ofGroup(draft.catalog(), shards, deletion, scope), deletion);
        }
        draft.describe(new Difference.OfGroup(edit.name(), before, after));
    }

    /// Returns whether the group may consume on the first shard without a config, and has unacknowledged pops
    /// there.
    private boolean isPoppingOnFirstShard(String group) {
        return context.config().settings().creation().groups()
                && !draft.state().deliveriesOf(group).isEmpty();
    }

    @Override
    public EditRejection notFound(String name) {
        return new EditRejection.NotFound(
                ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST, "group " + name + " does not exist");
    }

    @Override
    public Optional<EditRejection> validate(
            GroupConfig group, SortedMap<String, String> attributesBefore, Edit.Mode mode) {
        var name = NameRules.validateGroup(
                group.name(), context.config().settings().protocol());
        // A group that an earlier version stored under an invalid name can still be paused.
        if (name.isPresent() && mode != Edit.Mode.ALTER) return name.map(Rejections::invalid);
        return context.declarations().validate(GroupSettings.ALL, group, attributesBefore);
    }
}
