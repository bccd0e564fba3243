// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.text.Units;
import io.trijet.tools.apply.Change.Detail;
import io.trijet.tools.apply.Change.Kind;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.SettingsAdmin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The values to set and remove, by scope, so that quotas and settings match the files. Pure except for `run` and
/// `delete`.
record SettingsPlan(
        List<Change> changes,
        SortedMap<String, SortedMap<String, String>> sets,
        SortedMap<String, List<String>> removals) {
    /// How the keys `retention` and `retention-size` begin.
    private static final String RETENTION = "retention";

    /// What is not wanted is removed only if `prunes`.
    static SettingsPlan of(
            SortedMap<String, SortedMap<String, String>> wanted,
            SortedMap<String, SortedMap<String, String>> present,
            boolean prunes) {
        var plan = new SettingsPlan(new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
        wanted.forEach((scope, values) -> {
            var before = present.getOrDefault(scope, Collections.emptySortedMap());
            values.forEach((key, value) -> {
                if (!value.equals(before.get(key))) plan.set(scope, key, Optional.ofNullable(before.get(key)), value);
            });
        });
        if (!prunes) return plan;
        present.forEach((scope, values) -> {
            var after = wanted.getOrDefault(scope, Collections.emptySortedMap());
            for (var key : values.keySet()) if (!after.containsKey(key)) plan.remove(scope, key);
        });
        return plan;
    }

    private void set(String scope, String key, Optional<String> before, String after) {
        sets.computeIfAbsent(scope, _ -> new TreeMap<>()).put(key, after);
        add(before.isEmpty() ? Kind.MAKE : Kind.CHANGE, scope, key, List.of(new Detail("", before.orElse(""), after)));
    }

    private void remove(String scope, String key) {
        removals.computeIfAbsent(scope, _ -> new ArrayList<>()).add(key);
        add(Kind.DELETE, scope, key, List.of());
    }

    private void add(Kind kind, String scope, String key, List<Detail> details) {
        var quota = QuotaKind.ofKey(key);
        changes.add(Change.of(
                kind,
                quota.isPresent() ? "quota" : "setting",
                scope + " " + quota.map(QuotaKind::option).orElse(key),
                details));
    }

    /// One for each change of the log's retention, unless it is plainly an increase. The values in the nodes' files
    /// and the number of messages are not known here.
    List<String> warnings() {
        return changes.stream()
                .filter(change -> change.name().contains(" " + RETENTION))
                .filter(change -> change.settings().stream().noneMatch(detail -> isIncrease(change, detail)))
                .map(change -> change + ": if the nodes currently retain more, this deletes an unknown number"
                        + " of messages from all topics, except those whose own retention is longer")
                .toList();
    }

    private static boolean isIncrease(Change change, Detail detail) {
        var units = change.name().endsWith(RETENTION) ? Units.MILLIS : Units.BYTES;
        try {
            return units.parse(detail.after()) >= units.parse(detail.before());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Sets how long the log is kept, or all else that is wanted.
    void run(SettingsAdmin settings, boolean isOfRetention) throws Failure {
        for (var scope : part(isOfRetention).entrySet())
            settings.change(scope(scope.getKey()), new SettingsChange(scope.getValue(), List.of()));
    }

    SortedMap<String, SortedMap<String, String>> part(boolean isOfRetention) {
        var part = new TreeMap<String, SortedMap<String, String>>();
        sets.forEach((scope, values) -> values.forEach((key, value) -> {
            if (key.startsWith(RETENTION) == isOfRetention)
                part.computeIfAbsent(scope, _ -> new TreeMap<>()).put(key, value);
        }));
        return part;
    }

    /// Removes the settings of how long the log is kept, or all others that are not wanted.
    void delete(SettingsAdmin settings, boolean isOfRetention) throws Failure {
        for (var scope : removals.entrySet()) {
            var keys = scope.getValue().stream()
                    .filter(key -> key.startsWith(RETENTION) == isOfRetention)
                    .toList();
            if (!keys.isEmpty())
                settings.change(scope(scope.getKey()), new SettingsChange(Collections.emptySortedMap(), keys));
        }
    }

    private static SettingScope scope(String text) {
        return SettingScope.parse(text).orElseThrow();
    }
}
