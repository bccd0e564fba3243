// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.config.RocketKeys.Treatment;
import io.trijet.protocol.text.NearestName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Maps names in a configuration to keys, ignoring case.
final class KeyNames {
    private final Map<String, String> known = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    /// The key names and aliases that have an effect. Suggestions for a mistyped name come from this list.
    private final List<String> effectiveNames = new ArrayList<>();

    KeyNames() {
        for (var key : Keys.all()) {
            effectiveNames.add(key.name());
            for (var alias : key.aliases()) effectiveNames.add(alias.name());
        }
        effectiveNames.forEach(name -> known.put(name, name));
        RocketKeys.names().forEach(name -> known.put(name, name));
    }

    /// Returns the canonical spelling of a name; empty if the name is unknown.
    Optional<String> canonical(String name) {
        return Optional.ofNullable(known.get(name));
    }

    /// Returns the settings that have an effect, keyed by the canonical spelling of their names. Reports invalid
    /// settings in `problems`, and ignored ones in `notes`.
    Map<String, String> effectiveValues(
            String where, Map<String, String> written, List<String> problems, List<String> notes) {
        var effective = new TreeMap<String, String>();
        for (var each : new TreeMap<>(written).entrySet()) {
            var name = known.get(each.getKey());
            if (name == null) {
                problems.add(where + ": " + unknown(each.getKey()));
                continue;
            }
            var treatment = RocketKeys.treatment(name, each.getValue());
            if (treatment.isPresent()) {
                switch (treatment.get()) {
                    case Treatment.Ignored(var reason) -> notes.add(where + ": " + name + " is ignored: " + reason);
                    case Treatment.Differing(var reason, var _) ->
                        notes.add(where + ": " + name + " is ignored: " + reason);
                    case Treatment.Capped(var max) -> {
                        notes.add(where + ": " + name + " is limited to " + max);
                        effective.put(name, max);
                    }
                    case Treatment.Rejected(var advice) -> problems.add(where + ": " + name + ": " + advice);
                    case Treatment.Replaced replaced -> problems.add(where + ": " + name + ": " + replaced.advice());
                }
                continue;
            }
            var before = effective.put(name, each.getValue());
            if (before != null && !before.equals(each.getValue()))
                problems.add(where + ": " + name + " is set twice, to '" + before + "' and to '" + each.getValue()
                        + "': keep only one");
        }
        return effective;
    }

    /// Returns the error message for an unknown name.
    String unknown(String name) {
        if (name.startsWith("["))
            return "'" + name + "' is a section header, which this format does not support: delete the line";
        return "unknown key '" + name + "'"
                + NearestName.of(name, effectiveNames)
                        .map(near -> ", did you mean '" + near + "'?")
                        .orElse("");
    }
}
