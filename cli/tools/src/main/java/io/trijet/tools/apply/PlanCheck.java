// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.CatalogLimits;
import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.protocol.setting.DeclaredSettings;
import io.trijet.protocol.setting.GroupSettings;
import io.trijet.protocol.setting.TopicSettings;
import io.trijet.protocol.text.NearestName;
import io.trijet.tools.apply.WantedState.Section;
import io.trijet.tools.exit.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Finds what a cluster would reject in a plan, with the locations in the files, before anything is changed. Pure.
///
/// Limits are checked with the values that they have after the plan's own settings are applied. A limit that the
/// cluster does not report is not checked.
public record PlanCheck(WantedState wanted, PresentState present, Plan plan, ClusterFacts facts) {
    private static final String FINISHED_UPGRADE = "a finished upgrade: run 'trijet upgrade --finish'";

    /// Throws a failure that lists the changes that the cluster would reject, if there are any.
    public void requireAccepted() throws Failure {
        var faults = new FileErrors();
        plan.topics().puts().values().forEach(topics -> topics.forEach(topic -> check(topic, faults)));
        plan.groups()
                .puts()
                .values()
                .forEach(groups -> groups.forEach(
                        group -> checkSettings(GroupSettings.ALL, group, Section.GROUPS, wanted.groups(), faults)));
        checkCounts(faults);
        new AccessCheck(wanted, present, plan, facts.limits()).check(faults);
        faults.check();
    }

    private void check(TopicConfig topic, FileErrors faults) {
        var name = topic.name();
        Function<String, Place> at = key -> wanted.places().of(Section.TOPICS, name, key);
        if (facts.systemTopics().contains(name))
            faults.add(wanted.places().of(Section.TOPICS, name), "topic " + name + " is a system topic");
        int max = limit(CatalogLimits.MAX_QUEUES);
        var tooMany = "a topic can have at most " + max + " queues: " + CatalogLimits.MAX_QUEUES;
        if (topic.writeQueues() > max) faults.add(at.apply(TopicSettings.QUEUES.key()), tooMany);
        else if (topic.readQueues() > max) faults.add(at.apply(TopicSettings.READ_QUEUES.key()), tooMany);
        checkSettings(TopicSettings.ALL, topic, Section.TOPICS, wanted.topics(), faults);
    }

    /// Checks the ranges of the values that the files give, and the requirements of all values.
    private <C extends NamedConfig<C>> void checkSettings(
            DeclaredSettings<C> settings,
            C config,
            Section section,
            Map<String, Map<String, String>> inFiles,
            FileErrors faults) {
        var given = inFiles.getOrDefault(config.name(), Map.of());
        for (var setting : settings.all()) {
            var key = setting.key();
            if (given.containsKey(key) && !setting.isInRange(config))
                faults.add(
                        wanted.places().of(section, config.name(), key),
                        key + " can be " + setting.type().range());
            setting.requirementIn(config)
                    .filter(needed -> facts.limits().unavailable().contains(needed.name()))
                    .ifPresent(needed -> faults.add(
                            wanted.places().of(section, config.name(), key),
                            "this requires " + (needed.needsRaft() ? "mode raft and " : "") + FINISHED_UPGRADE));
        }
    }

    static void require(String feature, CatalogLimits limits, Place place, FileErrors faults) {
        if (limits.unavailable().contains(feature)) faults.add(place, "this requires " + FINISHED_UPGRADE);
    }

    /// Checks the limits on the number of groups and topics, including each group's retry topic. Groups and topics
    /// that the plan deletes still count, because deletions run last.
    private void checkCounts(FileErrors faults) {
        var groups = new HashSet<>(facts.groups());
        var topics = new HashSet<>(facts.topics());
        for (var group : names(plan.groups())) {
            var place = wanted.places().of(Section.GROUPS, group);
            groups.add(group);
            topics.add(Names.retryTopic(group));
            if (exceeds(groups, CatalogLimits.MAX_GROUPS, place, faults)
                    || exceeds(topics, CatalogLimits.MAX_TOPICS, place, faults)) return;
        }
        for (var topic : names(plan.topics())) {
            topics.add(topic);
            if (exceeds(topics, CatalogLimits.MAX_TOPICS, wanted.places().of(Section.TOPICS, topic), faults)) return;
        }
    }

    private static <C extends NamedConfig<C>> SortedSet<String> names(ConfigPlan<C> configs) {
        return configs.puts().values().stream()
                .flatMap(List::stream)
                .map(NamedConfig::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean exceeds(Set<String> names, String key, Place place, FileErrors faults) {
        if (names.size() <= limit(key)) return false;
        faults.add(place, "this would make the total " + names.size() + ", but " + key + " is " + limit(key));
        return true;
    }

    /// Returns the effective value of a limit. A node's setting overrides the cluster's.
    private int limit(String key) {
        var node = SettingScope.ofNode(facts.limits().node()).toString();
        return value(wanted.settings(), node, key)
                .or(() -> value(present.settings(), node, key))
                .or(() -> value(wanted.settings(), SettingScope.CLUSTER.toString(), key))
                .orElseGet(() -> facts.limits().counts().getOrDefault(key, Integer.MAX_VALUE));
    }

    /// Returns the value of a numeric setting, if set. The cluster has already validated it.
    private static Optional<Integer> value(Map<String, SortedMap<String, String>> settings, String scope, String key) {
        return Optional.ofNullable(settings.get(scope))
                .map(values -> values.get(key))
                .map(Integer::valueOf);
    }

    /// Returns notes on likely mistakes that the cluster accepts: empty files, and references to unknown users,
    /// topics or groups.
    public List<String> notes() {
        var notes = new ArrayList<String>();
        for (var file : wanted.emptyFiles()) notes.add(file + ": note: the file has no section");
        for (var text : wanted.settings().keySet()) {
            var scope = SettingScope.parse(text).orElseThrow();
            if (scope.name().equals(SettingScope.ALL) || !ScopeReader.hasQuotas(scope)) continue;
            var place = wanted.places().of(Section.QUOTAS, text);
            if (scope.kind() == Kind.USER && facts.users().isPresent())
                missing(
                                "user",
                                scope.name(),
                                facts.users().get(),
                                wanted.users().keySet())
                        .ifPresent(note -> notes.add(place + note));
            if (scope.kind() == Kind.TOPIC)
                missing("topic", scope.name(), facts.topics(), wanted.topics().keySet())
                        .ifPresent(note -> notes.add(place + note));
            if (scope.kind() == Kind.GROUP)
                missing("group", scope.name(), facts.groups(), wanted.groups().keySet())
                        .ifPresent(note -> notes.add(place + note));
        }
        for (var topic : wanted.topics().keySet())
            Names.groupOf(topic)
                    .flatMap(group -> missing(
                            "group", group, facts.groups(), wanted.groups().keySet()))
                    .ifPresent(note -> notes.add(wanted.places().of(Section.TOPICS, topic) + note));
        return notes;
    }

    private static Optional<String> missing(String what, String name, Set<String> inCluster, Set<String> inFiles) {
        if (inCluster.contains(name) || inFiles.contains(name)) return Optional.empty();
        var known = new TreeSet<>(inCluster);
        known.addAll(inFiles);
        return Optional.of(": note: unknown " + what + " " + name
                + NearestName.of(name, known)
                        .map(near -> "; did you mean '" + near + "'?")
                        .orElse(""));
    }
}
