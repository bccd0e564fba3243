// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.tools.apply.Change.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The changes that make topics, or consumer groups, match the files: settings to put on each broker name, and names to
/// delete. Each broker name is compared separately, because an earlier change may have been interrupted between two.
/// Pure.
record ConfigPlan<C extends NamedConfig<C>>(
        List<Change> changes, SortedMap<String, List<C>> puts, List<String> deletions) {
    /// What is not wanted is deleted only if `prunes`.
    static <C extends NamedConfig<C>> ConfigPlan<C> of(
            Settings<C> settings,
            SortedMap<String, Map<String, String>> wanted,
            SortedMap<String, SortedMap<String, C>> present,
            boolean prunes) {
        var plan = new ConfigPlan<C>(new ArrayList<>(), new TreeMap<>(), new ArrayList<>());
        wanted.forEach((name, values) -> plan.compare(settings, name, values, present));
        if (!prunes) return plan;
        var unwanted = new TreeSet<String>();
        for (var each : present.values()) unwanted.addAll(each.keySet());
        unwanted.removeAll(wanted.keySet());
        for (var name : unwanted) {
            plan.deletions.add(name);
            plan.changes.add(Change.of(Kind.DELETE, settings.what(), name, List.of()));
        }
        return plan;
    }

    private void compare(
            Settings<C> settings,
            String name,
            Map<String, String> values,
            SortedMap<String, SortedMap<String, C>> present) {
        var elsewhere = elsewhere(name, present);
        var all = new HashMap<>(elsewhere.isEmpty() ? settings.initial().apply(name) : Map.of());
        all.putAll(values);
        var origin = elsewhere.orElseGet(() -> settings.usual().apply(name));
        Map<Change, List<String>> different = new LinkedHashMap<>();
        boolean staysPut = present.values().stream()
                .map(configs -> configs.get(name))
                .filter(Objects::nonNull)
                .anyMatch(config ->
                        settings.staysPut().test(config) || settings.staysPut().test(settings.with(all, config)));
        present.forEach((broker, configs) -> {
            var before = configs.get(name);
            if (before == null && staysPut) return;
            var after = settings.with(all, before == null ? origin : before);
            var change = before == null
                    ? Change.of(Kind.MAKE, settings.what(), name, settings.unusual(after))
                    : Change.of(Kind.CHANGE, settings.what(), name, settings.differences(before, after));
            if (change.kind() == Kind.CHANGE && change.settings().isEmpty()) return;
            puts.computeIfAbsent(broker, _ -> new ArrayList<>()).add(after);
            different.computeIfAbsent(change, _ -> new ArrayList<>()).add(broker);
        });
        different.forEach((change, brokers) -> changes.add(
                brokers.size() == present.size()
                        ? change
                        : new Change(change.kind(), change.what(), name, change.settings(), brokers)));
    }

    /// As the first broker name has it that has it: one that lacks it gets the same settings.
    private static <C extends NamedConfig<C>> Optional<C> elsewhere(
            String name, SortedMap<String, SortedMap<String, C>> present) {
        return present.values().stream()
                .map(configs -> configs.get(name))
                .filter(Objects::nonNull)
                .findFirst();
    }
}
