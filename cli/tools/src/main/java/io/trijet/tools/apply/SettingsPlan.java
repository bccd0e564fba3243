// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.SettingsChange;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.name.QuotaKind;
import io.trijet.protocol.name.SettingScope;
import io.trijet.protocol.text.Units;
import io.trijet.tools.apply.Change.Detail;
import io.trijet.tools.apply.Change.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The values to set and remove, by scope, so that quotas and settings match the files. Pure.
///
/// `warnings` has one entry for each change of the log's retention that is not plainly an increase: the values in
/// the nodes' files and the number of messages are not known here.
record SettingsPlan(
        List<Change> changes,
        SortedMap<String, SortedMap<String, String>> sets,
        SortedMap<String, List<String>> removals,
        SortedMap<String, SortedMap<String, String>> before,
        List<String> warnings) {
    /// The common prefix of the keys `retention` and `retention-size`.
    private static final String RETENTION = "retention";

    /// Computes the plan. Settings and quotas that the files omit are removed only if `prunes` is true.
    static SettingsPlan of(
            SortedMap<String, SortedMap<String, String>> wanted,
            SortedMap<String, SortedMap<String, String>> present,
            boolean prunes) {
        var plan = new SettingsPlan(new ArrayList<>(), new TreeMap<>(), new TreeMap<>(), present, new ArrayList<>());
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
        var change = Change.of(
                kind,
                quota.isPresent() ? "quota" : "setting",
                scope + " " + quota.map(QuotaKind::option).orElse(key),
                details);
        changes.add(change);
        if (key.startsWith(RETENTION) && details.stream().noneMatch(detail -> isIncrease(key, detail)))
            warnings.add(change + ": if the nodes currently retain more, this deletes an unknown number"
                    + " of messages from all topics, except those whose own retention is longer");
    }

    private static boolean isIncrease(String key, Detail detail) {
        var units = key.equals(RETENTION) ? Units.MILLIS : Units.BYTES;
        try {
            return units.parse(detail.after()) >= units.parse(detail.before());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /// Returns the scopes that change.
    List<String> scopes() {
        return Stream.concat(sets.keySet().stream(), removals.keySet().stream()).toList();
    }

    /// Returns the edits that set values. `isOfRetention` selects either the commit log's retention settings (true)
    /// or all other settings (false).
    List<Edit.AlterSettings> assignments(boolean isOfRetention) {
        return part(isOfRetention).entrySet().stream()
                .map(each ->
                        new Edit.AlterSettings(scope(each.getKey()), new SettingsChange(each.getValue(), List.of())))
                .toList();
    }

    SortedMap<String, SortedMap<String, String>> part(boolean isOfRetention) {
        var part = new TreeMap<String, SortedMap<String, String>>();
        sets.forEach((scope, values) -> values.forEach((key, value) -> {
            if (key.startsWith(RETENTION) == isOfRetention)
                part.computeIfAbsent(scope, _ -> new TreeMap<>()).put(key, value);
        }));
        return part;
    }

    /// Returns the edits that unset values. `isOfRetention` selects either the commit log's retention settings
    /// (true) or all other settings (false).
    List<Edit.AlterSettings> deletions(boolean isOfRetention) {
        var edits = new ArrayList<Edit.AlterSettings>();
        removals.forEach((scope, all) -> {
            var keys = all.stream()
                    .filter(key -> key.startsWith(RETENTION) == isOfRetention)
                    .toList();
            if (!keys.isEmpty())
                edits.add(new Edit.AlterSettings(scope(scope), new SettingsChange(Collections.emptySortedMap(), keys)));
        });
        return edits;
    }

    private static SettingScope scope(String text) {
        return SettingScope.parse(text).orElseThrow();
    }
}
