// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.cluster.config.Limit;
import io.trijet.cluster.config.NodeConfig;
import io.trijet.controller.catalog.CatalogDeletions;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.shard.state.PerBroker;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.topic.BrokerTopics;
import io.trijet.shard.topic.FifoQueues;
import io.trijet.storage.index.QueueKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Plans the edits of topics. One record creates and alters all of them, on all broker names.
final class TopicEdits implements ConfigMerge.Rules<TopicConfig> {
    private final EditContext context;
    private final NodeConfig config;
    private final PlanDraft draft;
    private final BrokerTopics topics;

    TopicEdits(EditContext context, PlanDraft draft) {
        this.context = context;
        this.draft = draft;
        config = context.config();
        topics = BrokerTopics.of(config, config.shards().getFirst(), draft::catalog);
    }

    Optional<EditRejection> plan(List<Edit.PutTopic> puts, List<Edit.DeleteTopic> deletions) {
        var merge = new ConfigMerge<>(context, draft.catalog().topicTable(), this);
        var rejection = Rejections.first(puts, merge::add).or(() -> countFault(merge));
        if (rejection.isPresent()) return rejection;
        var changed = new ArrayList<TopicConfig>();
        for (var topic : merge.merged()) {
            draft.describe(new Difference.OfTopic(topic.name(), topic.before(), topic.after()));
            if (topic.isChange()) changed.add(joined(topic.after()));
        }
        var put = new StateChange.TopicsPut(changed);
        if (!changed.isEmpty()) append(List.of(put), put);
        return Rejections.first(deletions, this::delete);
    }

    private Optional<EditRejection> countFault(ConfigMerge<TopicConfig> merge) {
        long count = draft.catalog().topicCount() + merge.createdCount();
        int max = config.limits().count(Limit.MAX_TOPICS);
        if (count <= max || !context.isValidated()) return Optional.empty();
        if (merge.merged().stream().filter(topic -> topic.before().isEmpty()).allMatch(this::isDeadLetterTopicOfGroup))
            return Optional.empty();
        return Optional.of(Rejections.limitReached("there would be " + count + " topics; max-topics is " + max));
    }

    /// Returns whether the topic is for the dead letters of an existing group, which `max-topics` never rejects.
    private boolean isDeadLetterTopicOfGroup(ConfigMerge.Merged<TopicConfig> topic) {
        return Names.groupOf(topic.name())
                .filter(group -> Names.isDeadLetterTopic(topic.name())
                        && !draft.catalog().groupOnEach(config.shards(), group).isEmpty())
                .isPresent();
    }

    /// Merges a topic's per-shard configs into the form that is stored. If all shards in service have the same
    /// config, shards that are still being added inherit it, unless the topic is FIFO.
    private TopicConfig joined(SortedMap<String, TopicConfig> each) {
        var brokers = TopicConfig.isAnyFifo(each.values()) ? config.shards() : context.brokers();
        return PerBroker.join(brokers, each).orElseThrow();
    }

    private Optional<EditRejection> delete(Edit.DeleteTopic edit) {
        var name = edit.name();
        if (topics.isSystem(name)) return Optional.of(Rejections.invalid("topic " + name + " is a system topic"));
        var before = draft.catalog().topicOnEach(context.brokers(), name);
        draft.describe(new Difference.OfTopic(name, before, edit.applyTo(before, context.brokers())));
        // No topic can have such a name, and a record of its deletion would corrupt the index.
        if (!QueueKey.isIndexable(name)) return Optional.empty();
        var scope = context.deletionScope(edit.brokers());
        var records = CatalogDeletions.ofTopic(draft.catalog(), config.shards(), name, scope);
        if (before.isEmpty()) draft.appendWithoutEvent(new FifoQueues(config, draft.state()).guarded(records));
        else append(records, new StateChange.TopicsDeleted(List.of(name)));
        return Optional.empty();
    }

    private void append(List<StateChange> records, StateChange event) {
        draft.append(new FifoQueues(config, draft.state()).guarded(records), event);
    }

    @Override
    public EditRejection notFound(String name) {
        return new EditRejection.NotFound(ResponseCode.TOPIC_NOT_EXIST, "topic " + name + " does not exist");
    }

    @Override
    public Optional<EditRejection> validate(
            TopicConfig topic, SortedMap<String, String> attributesBefore, Edit.Mode mode) {
        return TopicRules.validate(
                        topic,
                        topics.isSystem(topic.name()),
                        config.limits().count(Limit.MAX_QUEUES_PER_TOPIC),
                        config.settings().protocol())
                .or(() -> context.declarations().validate(TopicSettings.ALL, topic, attributesBefore));
    }
}
