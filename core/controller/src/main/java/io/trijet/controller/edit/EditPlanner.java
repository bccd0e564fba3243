// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.cluster.config.NodeConfig;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.ConfigPatch;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.BrokerState;
import io.trijet.shard.state.StateChange;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/// Turns the catalog and a list of edits into records, or into a rejection (Kafka: `ConfigurationControlManager`).
/// Pure.
///
/// The list is accepted or rejected as a whole. A value changes only if an edit names it. A resource that the edits
/// leave unchanged never conflicts, so a request whose response was lost can be sent again.
public final class EditPlanner {
    private EditPlanner() {}

    static EditPlan plan(EditContext context, List<Edit> edits, ExpectedState expected) {
        var draft = new PlanDraft(context.state());
        var rejection = formFault(context, edits)
                .or(() -> new TopicEdits(context, draft)
                        .plan(only(Edit.PutTopic.class, edits), only(Edit.DeleteTopic.class, edits)))
                .or(() -> new GroupEdits(context, draft)
                        .plan(only(Edit.PutGroup.class, edits), only(Edit.DeleteGroup.class, edits)))
                .or(() -> new AccessEdits(context, draft).plan(only(Edit.OfAccess.class, edits), expected))
                .or(() -> new SettingEdits(context, draft).plan(only(Edit.AlterSettings.class, edits)));
        if (rejection.isPresent()) return new EditPlan.Rejected(rejection.get());
        var plan = draft.finish(edits);
        for (var difference : plan.differences())
            if (difference.isChange() && !expected.matches(difference)) return conflict(difference);
        return plan;
    }

    /// Returns the records that create topics or groups for a send or a heartbeat; none if they all exist.
    public static List<StateChange> autoCreate(
            NodeConfig config, BrokerState state, FeatureLevel level, List<? extends NamedConfig<?>> wanted) {
        var edits = wanted.stream().map(EditPlanner::creation).toList();
        var context = new EditContext(config, state, level, EditContext.Purpose.AUTO_CREATE);
        return switch (plan(context, edits, ExpectedState.ANY)) {
            case EditPlan.Accepted plan -> plan.records();
            case EditPlan.Rejected(var rejection) ->
                throw new IllegalStateException("automatic creation was rejected: " + rejection);
        };
    }

    /// Returns the edit of an automatic creation. A group that another shard has gets the settings from there, so
    /// that it stays paused or ordered.
    private static Edit creation(NamedConfig<?> config) {
        return config instanceof GroupConfig group
                ? new Edit.PutGroup(group, ConfigPatch.NONE, Edit.Mode.CREATE_IF_MISSING, BrokerSelection.ALL)
                : wholeConfig(config, Edit.Mode.CREATE_IF_MISSING, BrokerSelection.ALL);
    }

    /// Returns an edit that sets every field of the config, as RocketMQ's update requests do.
    public static Edit wholeConfig(NamedConfig<?> config, Edit.Mode mode, BrokerSelection brokers) {
        return switch (config) {
            case TopicConfig topic -> new Edit.PutTopic(topic.defaults(), ConfigPatch.allOf(topic), mode, brokers);
            case GroupConfig group -> new Edit.PutGroup(group.defaults(), ConfigPatch.allOf(group), mode, brokers);
        };
    }

    private static <E> List<E> only(Class<E> type, List<Edit> edits) {
        return edits.stream().filter(type::isInstance).map(type::cast).toList();
    }

    /// Checks the selected broker names, and that a deleted topic or group has no other edit.
    private static Optional<EditRejection> formFault(EditContext context, List<Edit> edits) {
        var brokers = context.brokers();
        var previous = new HashMap<String, Edit>();
        for (var edit : edits) {
            if (!(edit instanceof Edit.OfConfig<?> config)) continue;
            if (config.brokers() instanceof BrokerSelection.Named(var names)
                    && (names.isEmpty() || !brokers.containsAll(names)))
                return Optional.of(
                        Rejections.invalid("an edit must select one or more of the broker names " + brokers));
            var other = previous.put(edit.resource(), edit);
            if (other != null && (edit instanceof Edit.Delete<?> || other instanceof Edit.Delete<?>))
                return Optional.of(
                        Rejections.invalid(edit.resource() + " is deleted and has another edit: send two requests"));
        }
        return Optional.empty();
    }

    private static EditPlan conflict(Difference difference) {
        return new EditPlan.Rejected(new EditRejection.Conflict(
                ResponseCode.EDIT_CONFLICT,
                difference.resource() + " has changed since it was read: review the change and try again"));
    }
}
