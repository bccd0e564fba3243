// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.NamedConfig;
import io.trijet.protocol.edit.BrokerSelection;
import io.trijet.protocol.edit.Edit;
import io.trijet.tools.apply.Change.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The edits and deletions that make topics, or consumer groups, match the files. Each broker name is compared
/// separately. Pure.
///
/// `before` and `after` hold the configs of the changed names, by name and broker name. They are used for checks,
/// warnings and the expected state, and are never written.
record ConfigPlan<C extends NamedConfig<C>>(
        List<Change> changes,
        List<Edit.Put<C>> edits,
        List<String> deletions,
        SortedMap<String, SortedMap<String, C>> before,
        SortedMap<String, SortedMap<String, C>> after) {
    /// Computes the plan. Topics or groups that the files omit are deleted only if `prunes` is true.
    static <C extends NamedConfig<C>> ConfigPlan<C> of(
            Settings<C> settings,
            SortedMap<String, Map<String, String>> wanted,
            SortedMap<String, SortedMap<String, C>> present,
            boolean prunes) {
        var plan = new ConfigPlan<C>(
                new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new TreeMap<>(), new TreeMap<>());
        wanted.forEach((name, values) -> plan.compare(settings, name, values, present));
        if (!prunes) return plan;
        var unwanted = new TreeSet<String>();
        for (var each : present.values()) unwanted.addAll(each.keySet());
        unwanted.removeAll(wanted.keySet());
        for (var name : unwanted) {
            plan.deletions.add(name);
            plan.before.put(name, onEach(name, present));
            plan.changes.add(Change.of(Kind.DELETE, settings.what(), name, List.of()));
        }
        return plan;
    }

    private void compare(
            Settings<C> settings,
            String name,
            Map<String, String> values,
            SortedMap<String, SortedMap<String, C>> present) {
        var known = onEach(name, present);
        var edit = edit(settings, name, values, known.values());
        var edited = edit.applyTo(known, List.copyOf(present.keySet()));
        Map<Change, List<String>> different = new LinkedHashMap<>();
        edited.forEach((broker, config) -> {
            var old = known.get(broker);
            var change = old == null
                    ? Change.of(Kind.MAKE, settings.what(), name, settings.nonDefault(config))
                    : Change.of(Kind.CHANGE, settings.what(), name, settings.differences(old, config));
            if (old == null || !change.settings().isEmpty())
                different.computeIfAbsent(change, _ -> new ArrayList<>()).add(broker);
        });
        if (different.isEmpty()) return;
        edits.add(edit);
        before.put(name, known);
        after.put(name, edited);
        different.forEach((change, brokers) -> changes.add(
                brokers.size() == present.size()
                        ? change
                        : new Change(change.kind(), change.what(), name, change.settings(), brokers)));
    }

    /// Returns the edit that sets only the values given in the file. Defaults apply only to a new topic or group.
    private static <C extends NamedConfig<C>> Edit.Put<C> edit(
            Settings<C> settings, String name, Map<String, String> values, Collection<C> known) {
        var defaults = settings.usual().apply(name);
        var initial = new HashMap<>(settings.initial().apply(name));
        initial.putAll(values);
        var patch = settings.patch(values, known.isEmpty() ? List.of(defaults) : known);
        boolean hasFixedPlacement = known.stream()
                .anyMatch(config -> settings.hasFixedPlacement().test(config)
                        || settings.hasFixedPlacement().test(patch.applyTo(config)));
        return settings.edits()
                .put(
                        settings.with(initial, defaults),
                        patch,
                        Edit.Mode.CREATE_OR_ALTER,
                        hasFixedPlacement ? BrokerSelection.PRESENT : BrokerSelection.ALL);
    }

    /// Returns the config that a changed topic or group will have on each shard; empty if the plan deletes it.
    SortedMap<String, C> after(String name) {
        return after.getOrDefault(name, Collections.emptySortedMap());
    }

    /// Returns the configs that the edits create or change, by broker name.
    SortedMap<String, List<C>> puts() {
        var puts = new TreeMap<String, List<C>>();
        before.forEach((name, known) -> after(name).forEach((broker, config) -> {
            if (!config.equals(known.get(broker)))
                puts.computeIfAbsent(broker, _ -> new ArrayList<>()).add(config);
        }));
        return puts;
    }

    /// Returns the configs of the named topic or group, by broker name.
    static <C> SortedMap<String, C> onEach(String name, SortedMap<String, SortedMap<String, C>> byBroker) {
        var found = new TreeMap<String, C>();
        byBroker.forEach((broker, configs) -> found.computeIfAbsent(broker, _ -> configs.get(name)));
        return found;
    }
}
