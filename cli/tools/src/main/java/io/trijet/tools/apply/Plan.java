// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.tools.apply.Change.Kind;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.TopicAdmin;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// All changes that make a cluster match the files.
///
/// Each step is idempotent, and completed steps are not planned again: after an interruption, apply the same files
/// again.
public record Plan(
        SettingsPlan settings,
        AccessPlan access,
        ConfigPlan<GroupConfig> groups,
        ConfigPlan<TopicConfig> topics,
        List<TopicChange> topicChanges) {
    /// Of one request.
    private static final int MAX = 100;

    /// What is not wanted is deleted only if `prunes`, in sections that a file has. `self` is the user as whom this
    /// is done: it is never deleted.
    public static Plan of(WantedState wanted, PresentState present, boolean prunes, String self) throws Failure {
        var faults = new FileErrors();
        // Dead letters are never pruned: their topics are the broker's.
        var compared = present.topics(
                topic -> !Names.isDeadLetterTopic(topic) || wanted.topics().containsKey(topic));
        var topics = ConfigPlan.of(Settings.OF_TOPIC, wanted.topics(), compared, prunes);
        var plan = new Plan(
                SettingsPlan.of(wanted.settings(), present.settings(), prunes),
                AccessPlan.of(wanted, present, prunes, self, faults),
                ConfigPlan.of(Settings.OF_GROUP, wanted.groups(), present.groups(), prunes),
                topics,
                topicChanges(topics, present));
        faults.check();
        return plan;
    }

    private static List<TopicChange> topicChanges(ConfigPlan<TopicConfig> topics, PresentState present) {
        var after = new TreeMap<String, SortedMap<String, TopicConfig>>();
        topics.puts().forEach((broker, configs) -> {
            for (var topic : configs)
                after.computeIfAbsent(topic.name(), name -> TopicAdmin.onEach(name, present.topics()))
                        .put(broker, topic);
        });
        for (var name : topics.deletions()) after.put(name, Collections.emptySortedMap());
        return after.entrySet().stream()
                .map(topic -> new TopicChange(
                        topic.getKey(), TopicAdmin.onEach(topic.getKey(), present.topics()), topic.getValue()))
                .toList();
    }

    /// In the order in which they are made; what is deleted comes last.
    public List<Change> changes() {
        return Stream.concat(all().filter(change -> !isDeletion(change)), deletions().stream())
                .toList();
    }

    public List<Change> deletions() {
        return all().filter(Plan::isDeletion).toList();
    }

    /// What people should know beside the changes.
    public List<String> notes() {
        return access.notes();
    }

    /// Which messages the changes delete or reorder. Asks the cluster, and changes nothing.
    public List<String> warnings(Admins admins) throws Failure {
        return Stream.concat(
                        settings.warnings().stream(), TopicChange.warnings(topicChanges, admins.cluster()).stream())
                .toList();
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

    /// Makes the changes. Limits are set first and removed last: the rest may need higher ones. Topics come after users
    /// and
    /// groups: as soon as one is there, clients may use it.
    ///
    /// What shall be kept always has a time that keeps it, also if this is interrupted: topics get times of their
    /// own before that of the log changes, and lose them afterwards.
    public void run(Admins admins) throws Failure {
        var cluster = admins.cluster();
        settings.run(admins.settings(), false);
        access.run(admins.users());
        put(groups.puts(), cluster::putGroups);
        for (var topic : newFifoTopics()) cluster.createMissingTopic(topic);
        put(topicsWithRetention(true), cluster::putTopics);
        settings.run(admins.settings(), true);
        settings.delete(admins.settings(), true);
        put(topicsWithRetention(false), cluster::putTopics);
        for (var topic : topics.deletions()) cluster.deleteTopic(topic);
        for (var group : groups.deletions()) cluster.deleteGroup(group, false);
        settings.delete(admins.settings(), false);
        access.finish(admins.users());
    }

    /// Each is created on all broker names in one step: the next run would not add those that an interrupted one left
    /// out.
    private List<TopicConfig> newFifoTopics() {
        return topicChanges.stream()
                .filter(change -> change.before().isEmpty())
                .map(change -> change.after().firstEntry().getValue())
                .filter(TopicConfig::isFifo)
                .toList();
    }

    /// Topics to put, by broker name, that have a time of their own afterwards, or those that have none.
    SortedMap<String, List<TopicConfig>> topicsWithRetention(boolean isOwn) {
        var part = new TreeMap<String, List<TopicConfig>>();
        topics.puts().forEach((broker, all) -> {
            var some = all.stream()
                    .filter(topic -> isOwn != ReservedTime.of(topic).isEmpty())
                    .toList();
            if (!some.isEmpty()) part.put(broker, some);
        });
        return part;
    }

    /// Puts settings on one broker name.
    @FunctionalInterface
    private interface Writer<C> {
        void put(String broker, List<C> configs) throws Failure;
    }

    private static <C> void put(SortedMap<String, List<C>> puts, Writer<C> writer) throws Failure {
        for (Map.Entry<String, List<C>> broker : puts.entrySet()) {
            var configs = broker.getValue();
            for (int i = 0; i < configs.size(); i += MAX)
                writer.put(broker.getKey(), configs.subList(i, Math.min(configs.size(), i + MAX)));
        }
    }
}
