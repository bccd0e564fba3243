// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.config.RocketKeys.Answer;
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
    private final List<String> useful = new ArrayList<>();

    KeyNames() {
        for (var key : Keys.all()) {
            useful.add(key.name());
            for (var alias : key.aliases()) useful.add(alias.name());
        }
        useful.forEach(name -> known.put(name, name));
        RocketKeys.names().forEach(name -> known.put(name, name));
    }

    /// Returns the canonical spelling of a name; empty if the name is unknown.
    Optional<String> spelled(String name) {
        return Optional.ofNullable(known.get(name));
    }

    /// Returns the effective values by canonically spelled name. Adds errors to `problems`, and ignored settings to
    /// `notes`.
    Map<String, String> meant(String where, Map<String, String> written, List<String> problems, List<String> notes) {
        var meant = new TreeMap<String, String>();
        for (var each : new TreeMap<>(written).entrySet()) {
            var name = known.get(each.getKey());
            if (name == null) {
                problems.add(where + ": " + unknown(each.getKey()));
                continue;
            }
            var answer = RocketKeys.answer(name, each.getValue());
            if (answer.isPresent()) {
                switch (answer.get()) {
                    case Answer.Ignored(var reason) -> notes.add(where + ": " + name + " is ignored: " + reason);
                    case Answer.Rejected(var advice) -> problems.add(where + ": " + name + ": " + advice);
                    case Answer.Replaced replaced -> problems.add(where + ": " + name + ": " + replaced.advice());
                }
                continue;
            }
            var before = meant.put(name, each.getValue());
            if (before != null && !before.equals(each.getValue()))
                problems.add(where + ": " + name + " is set twice, to '" + before + "' and to '" + each.getValue()
                        + "': keep only one");
        }
        return meant;
    }

    /// Returns the error message for an unknown name.
    String unknown(String name) {
        if (name.startsWith("["))
            return "'" + name + "' is a section header, which this format does not support: delete the line";
        return "unknown key '" + name + "'"
                + NearestName.of(name, useful)
                        .map(near -> ", did you mean '" + near + "'?")
                        .orElse("");
    }
}
