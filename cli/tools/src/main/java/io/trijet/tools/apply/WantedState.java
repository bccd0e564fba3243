// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.ResponseCode;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.ErrorResponse;
import io.trijet.tools.wire.SettingsAdmin;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The desired state of a cluster, from files. Topics and groups have values by name and key of `Settings`; quotas and
/// settings have them by scope and the cluster's own key.
///
/// `sections` are those present in any file; other sections are not read, changed or deleted. `emptyFiles` have no
/// section.
public record WantedState(
        Set<Section> sections,
        SortedMap<String, Map<String, String>> topics,
        SortedMap<String, Map<String, String>> groups,
        SortedMap<String, WantedRole> roles,
        SortedMap<String, WantedUser> users,
        SortedMap<String, SortedMap<String, String>> settings,
        Places places,
        List<String> emptyFiles) {
    /// A top-level section of a file.
    public enum Section {
        TOPICS,
        GROUPS,
        ROLES,
        USERS,
        QUOTAS,
        SETTINGS;

        static final List<String> KEYS = Stream.of(values()).map(Section::key).toList();

        String key() {
            return name().toLowerCase(Locale.ROOT);
        }

        /// Returns the section with the given YAML key, or empty if there is none.
        static Optional<Section> of(String key) {
            return Stream.of(values())
                    .filter(section -> section.key().equals(key))
                    .findFirst();
        }
    }

    public WantedState {
        sections = Collections.unmodifiableSet(
                sections.isEmpty() ? EnumSet.noneOf(Section.class) : EnumSet.copyOf(sections));
        topics = Collections.unmodifiableSortedMap(new TreeMap<>(topics));
        groups = Collections.unmodifiableSortedMap(new TreeMap<>(groups));
        roles = Collections.unmodifiableSortedMap(new TreeMap<>(roles));
        users = Collections.unmodifiableSortedMap(new TreeMap<>(users));
        settings = Collections.unmodifiableSortedMap(new TreeMap<>(settings));
        emptyFiles = List.copyOf(emptyFiles);
    }

    /// Validates the quotas and settings with the cluster, and returns a copy that has them in canonical form.
    public WantedState checked(SettingsAdmin cluster) throws Failure {
        if (settings.isEmpty()) return this;
        try {
            return new WantedState(
                    sections, topics, groups, roles, users, cluster.checked(settings), places, emptyFiles);
        } catch (ErrorResponse rejection) {
            if (!isInvalid(rejection)) throw rejection;
            var faults = new FileErrors();
            locate(rejection.remark(), cluster, faults);
            faults.check();
            throw rejection;
        }
    }

    /// Finds the settings that caused the cluster's validation error, and reports the error at their file
    /// locations. Each setting is validated separately, because the error does not say which scope it concerns. If
    /// no single setting fails with that error, the first scope's location is used.
    private void locate(String remark, SettingsAdmin cluster, FileErrors faults) throws Failure {
        var scopes = settings.keySet().stream()
                .filter(scope -> !PresentState.hasQuotas(scope))
                .toList();
        boolean isFound = false;
        for (var scope : scopes) {
            for (var setting :
                    settings.getOrDefault(scope, Collections.emptySortedMap()).entrySet()) {
                var own = remarkOn(scope, setting, cluster).filter(remark::contains);
                own.ifPresent(why -> faults.add(places.of(Section.SETTINGS, scope, setting.getKey()), why));
                isFound |= own.isPresent();
            }
        }
        if (isFound) return;
        if (scopes.isEmpty()) faults.add(places.of(Section.QUOTAS, settings.firstKey()), remark);
        else faults.add(places.of(Section.SETTINGS, scopes.getFirst()), remark);
    }

    private static Optional<String> remarkOn(String scope, Map.Entry<String, String> setting, SettingsAdmin cluster)
            throws Failure {
        try {
            var one = new TreeMap<String, SortedMap<String, String>>();
            one.put(scope, new TreeMap<>(Map.of(setting.getKey(), setting.getValue())));
            var _ = cluster.checked(one);
            return Optional.empty();
        } catch (ErrorResponse rejection) {
            if (!isInvalid(rejection)) throw rejection;
            return Optional.of(rejection.remark());
        }
    }

    /// Returns whether the cluster rejected the settings themselves, rather than being busy or denying permission.
    private static boolean isInvalid(ErrorResponse rejection) {
        return rejection.code() == ExitCode.REJECTED && rejection.responseCode() != ResponseCode.NO_PERMISSION;
    }
}
