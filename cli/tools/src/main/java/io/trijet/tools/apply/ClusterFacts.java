// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.CatalogLimits;
import io.trijet.protocol.body.GroupConfig;
import io.trijet.protocol.body.TopicConfig;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.name.SettingScope.Kind;
import io.trijet.tools.apply.WantedState.Section;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ErrorResponse;
import io.trijet.tools.wire.SettingsAdmin;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The facts, besides what a plan changes, that determine whether a cluster accepts it: the cluster's limits and
/// existing names.
///
/// `topics` are those that count against `max-topics`, and `systemTopics` the others. Names are read only if the files
/// need them; `users` is also empty if this user may not list them.
public record ClusterFacts(
        CatalogLimits limits,
        Set<String> topics,
        Set<String> systemTopics,
        Set<String> groups,
        Optional<Set<String>> users) {
    /// Reads the cluster's limits and existing names, against which the desired state is validated. Changes
    /// nothing, and requires no permission.
    public static ClusterFacts read(Admins admins, WantedState wanted) throws Failure {
        var users = wanted.sections().contains(Section.QUOTAS) ? users(admins) : Optional.<Set<String>>empty();
        boolean needsTopics = !wanted.topics().isEmpty()
                || !wanted.groups().isEmpty()
                || wanted.settings().keySet().stream()
                        .flatMap(scope -> SettingScope.parse(scope).stream())
                        .anyMatch(scope -> scope.kind() == Kind.TOPIC || scope.kind() == Kind.GROUP);
        // Skip the leader lookup, so that users and settings can be changed while a broker name has no leader.
        if (!needsTopics) return new ClusterFacts(admins.settings().limits(), Set.of(), Set.of(), Set.of(), users);
        var cluster = admins.cluster();
        // The leader of the first broker name creates topics, groups and users, so its limits apply.
        var limits = new SettingsAdmin(List.copyOf(cluster.leaders().values())).limits();
        var system = cluster.systemTopics();
        var topics = cluster.topics().stream()
                .map(TopicConfig::name)
                .filter(topic -> !system.contains(topic))
                .collect(Collectors.toSet());
        var groups = cluster.groups().stream().map(GroupConfig::name).collect(Collectors.toSet());
        return new ClusterFacts(limits, topics, system, groups, users);
    }

    private static Optional<Set<String>> users(Admins admins) throws Failure {
        try {
            return Optional.of(
                    admins.users().users().stream().map(UserInfo::name).collect(Collectors.toSet()));
        } catch (ErrorResponse _) {
            return Optional.empty();
        }
    }
}
