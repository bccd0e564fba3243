// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.name.Names;
import io.trijet.protocol.name.SettingScope;
import io.trijet.tools.apply.WantedState.Section;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.SettingsAdmin;
import io.trijet.tools.wire.SystemNames;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// A cluster's current state, without system resources but with dead-letter topics: topics and groups by broker name,
/// users and policies by user, quotas and settings by scope. Policies of roles are keyed by `RoleName`.
public record PresentState(
        SortedMap<String, SortedMap<String, TopicConfig>> topics,
        SortedMap<String, SortedMap<String, GroupConfig>> groups,
        SortedMap<String, UserAccount> users,
        SortedMap<String, Acl> acls,
        SortedMap<String, SortedMap<String, String>> settings) {
    /// Reads only the given sections, so that a user who manages topics needs no permission to list users.
    public static PresentState read(Admins admins, Set<Section> sections) throws Failure {
        var cluster = admins.cluster();
        SortedMap<String, SortedMap<String, TopicConfig>> topics = Collections.emptySortedMap();
        SortedMap<String, SortedMap<String, GroupConfig>> groups = Collections.emptySortedMap();
        var users = new TreeMap<String, UserAccount>();
        var acls = new TreeMap<String, Acl>();
        if (sections.contains(Section.TOPICS)) {
            var system = cluster.systemTopics();
            topics = cluster.topicsByBroker();
            for (var each : topics.values())
                each.keySet()
                        .removeIf(topic ->
                                !Names.isDeadLetterTopic(topic) && (system.contains(topic) || isOfSystem(topic)));
        }
        if (sections.contains(Section.GROUPS)) {
            groups = cluster.groupsByBroker();
            for (var each : groups.values()) each.keySet().removeIf(SystemNames::isGroup);
        }
        if (sections.contains(Section.USERS))
            for (var user : admins.users().accounts()) users.put(user.info().name(), user);
        if (sections.contains(Section.USERS) || sections.contains(Section.ROLES))
            for (var acl : admins.users().acls()) acls.put(acl.user(), acl);
        return new PresentState(topics, groups, users, acls, settings(admins.settings(), sections));
    }

    private static SortedMap<String, SortedMap<String, String>> settings(SettingsAdmin admin, Set<Section> sections)
            throws Failure {
        var settings = new TreeMap<String, SortedMap<String, String>>();
        if (!sections.contains(Section.QUOTAS) && !sections.contains(Section.SETTINGS)) return settings;
        admin.all().scopes().forEach((scope, values) -> {
            if (sections.contains(hasQuotas(scope) ? Section.QUOTAS : Section.SETTINGS)) settings.put(scope, values);
        });
        return settings;
    }

    /// Returns whether the settings of a scope are quotas.
    static boolean hasQuotas(String scope) {
        return SettingScope.parse(scope).filter(ScopeReader::hasQuotas).isPresent();
    }

    /// Returns the topics whose names match the predicate, by broker name.
    SortedMap<String, SortedMap<String, TopicConfig>> topics(Predicate<String> isWanted) {
        var some = new TreeMap<String, SortedMap<String, TopicConfig>>();
        topics.forEach((broker, all) -> {
            var own = new TreeMap<>(all);
            own.keySet().removeIf(isWanted.negate());
            some.put(broker, own);
        });
        return some;
    }

    /// Returns the names of all roles, without the `Role:` prefix.
    SortedSet<String> roles() {
        return acls.keySet().stream()
                .filter(RoleName::isRole)
                .map(RoleName::of)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public static boolean isOfSystem(String topic) {
        return Names.isSystemTopic(topic) || Names.groupOf(topic).isPresent() || topic.endsWith(Names.REPLY_SUFFIX);
    }
}
