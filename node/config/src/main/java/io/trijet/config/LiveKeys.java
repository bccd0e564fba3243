// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import java.util.ArrayList;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The keys that may change at runtime, as operators write them. Pure.
///
/// Names, RocketMQ aliases, values and error messages are those of the configuration file.
final class LiveKeys {
    private LiveKeys() {}

    /// Validates the values and returns them by canonical key name, in the file's notation. Reports all problems at
    /// once.
    static SortedMap<String, String> values(Map<String, String> given) throws ConfigException {
        var problems = new ArrayList<String>();
        var effective = new KeyNames().effectiveValues("not changed", given, problems, problems);
        var values = new TreeMap<String, String>();
        for (var key : Keys.all()) {
            try {
                var text = Configuration.text(key, effective);
                if (text == null) continue;
                if (key.isLive()) values.put(key.name(), text);
                else problems.add(needsRestart(key));
            } catch (ConfigException e) {
                problems.add(e.getMessage());
            }
        }
        if (!problems.isEmpty()) throw new ConfigException(problems);
        return values;
    }

    /// Returns the canonical name for a key name or alias. Throws `IllegalArgumentException` if the key is unknown
    /// or needs a restart.
    static String key(String name) {
        var names = new KeyNames();
        var spelled = names.canonical(name).orElse(name);
        for (var key : Keys.all()) {
            boolean matches = key.name().equals(spelled)
                    || key.aliases().stream().anyMatch(alias -> alias.name().equals(spelled));
            if (matches && key.isLive()) return key.name();
            if (matches) throw new IllegalArgumentException(needsRestart(key));
        }
        throw new IllegalArgumentException(names.unknown(name));
    }

    /// Returns the feature level from which the key with this canonical name can change at runtime.
    static int level(String name) {
        var key = Keys.all().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(new KeyNames().unknown(name)));
        return key.liveLevel().orElseThrow(() -> new IllegalArgumentException(needsRestart(key)));
    }

    private static String needsRestart(Key<?> key) {
        return key + " is read only at startup: set it in the node's configuration file and restart the node";
    }
}
