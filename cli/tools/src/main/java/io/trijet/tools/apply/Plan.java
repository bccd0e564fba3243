// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.Previews;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.Preview;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.tools.apply.Change.Kind;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// All changes that make a cluster match the files.
///
/// Each step is idempotent, and completed steps are not planned again: after an interruption, apply the same files
/// again.
public record Plan(
        SettingsPlan settings, AccessPlan access, ConfigPlan<GroupConfig> groups, ConfigPlan<TopicConfig> topics) {
    /// Computes the plan. Resources that the files omit are deleted only if `prunes` is true and some file has
    /// their section. The calling user, `self`, is never deleted.
    public static Plan of(WantedState wanted, PresentState present, boolean prunes, String self) throws Failure {
        var faults = new FileErrors();
        // Dead-letter topics are never pruned, because the broker owns them.
        var compared = present.topics(
                topic -> !Names.isDeadLetterTopic(topic) || wanted.topics().containsKey(topic));
        var topics = ConfigPlan.of(Settings.OF_TOPIC, wanted.topics(), compared, prunes);
        var plan = new Plan(
                SettingsPlan.of(wanted.settings(), present.settings(), prunes),
                AccessPlan.of(wanted, present, prunes, self, faults),
                ConfigPlan.of(Settings.OF_GROUP, wanted.groups(), present.groups(), prunes),
                topics);
        faults.check();
        return plan;
    }

    /// Builds a preview of the topic and group changes locally. The controller might reject a preview request,
    /// because the changes may exceed limits that this plan has yet to raise.
    private Preview preview() {
        var differences = new ArrayList<Difference>();
        topics.before()
                .forEach((name, before) -> differences.add(new Difference.OfTopic(name, before, topics.after(name))));
        groups.before()
                .forEach((name, before) -> differences.add(new Difference.OfGroup(name, before, groups.after(name))));
        return Previews.of(List.of(), differences);
    }

    /// Returns the changes to settings, access, groups and topics, in that order, with all deletions last.
    public List<Change> changes() {
        return Stream.concat(all().filter(change -> !isDeletion(change)), deletions().stream())
                .toList();
    }

    public List<Change> deletions() {
        return all().filter(Plan::isDeletion).toList();
    }

    /// Returns notes for the operator, such as why a user's secret stays unchanged.
    public List<String> notes() {
        return access.notes();
    }

    /// Returns warnings about messages that the changes delete or reorder. Queries the cluster, and changes
    /// nothing.
    public List<String> warnings(Admins admins) throws Failure {
        var warnings = new ArrayList<>(settings.warnings());
        warnings.addAll(TopicWarnings.of(preview(), admins.cluster()));
        warnings.addAll(GroupWarnings.ofDeletion(groups.deletions(), admins.cluster()));
        return warnings;
    }

    private Stream<Change> all() {
        return Stream.of(
                        settings.changes().stream(),
                        access.changes(),
                        groups.changes().stream(),
                        topics.changes().stream())
                .flatMap(changes -> changes);
    }

    private static boolean isDeletion(Change change) {
        return change.kind() == Kind.DELETE;
    }

    /// Applies the changes. Stops if a topic, group or setting was modified after the plan read it.
    ///
    /// The order matters. Limits are set first and unset last, because other changes may need them raised. Topics
    /// are created after users and groups, because clients may use a topic at once.
    ///
    /// Per-topic retention is set before the commit log's retention changes, and unset afterwards. An interrupted
    /// run therefore deletes no messages that should be retained.
    public void run(Admins admins) throws Failure {
        var editor = admins.cluster().editor();
        var expected = preview().expected();
        var writer = new SettingsWriter(editor, settings.before());
        writer.apply(settings.assignments(false));
        access.run(admins.users());
        editor.apply(groups.edits(), expected);
        editor.apply(topicsWithRetention(true), expected);
        writer.apply(settings.assignments(true));
        writer.apply(settings.deletions(true));
        editor.apply(topicsWithRetention(false), expected);
        editor.apply(
                topics.deletions().stream()
                        .map(name -> new Edit.DeleteTopic(name, BrokerSelection.ALL))
                        .toList(),
                expected);
        editor.apply(
                groups.deletions().stream()
                        .map(name -> new Edit.DeleteGroup(name, false, BrokerSelection.ALL))
                        .toList(),
                expected);
        writer.apply(settings.deletions(false));
        access.finish(admins.users());
    }

    /// Returns the edits of the topics that will have their own retention time. If `isOwn` is false, returns the
    /// edits of all other topics instead.
    List<Edit.Put<TopicConfig>> topicsWithRetention(boolean isOwn) {
        return topics.edits().stream()
                .filter(edit -> hasOwnRetention(edit.name()) == isOwn)
                .toList();
    }

    private boolean hasOwnRetention(String topic) {
        return topics.after(topic).values().stream()
                .anyMatch(config -> TopicSettings.RETENTION.valueIn(config).isPresent());
    }
}
