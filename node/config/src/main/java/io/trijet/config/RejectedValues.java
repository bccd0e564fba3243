// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import io.trijet.protocol.text.InvalidValue;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the well-formed values that a node would reject at startup, such as a timeout above its maximum.
///
/// Reads no file and resolves no host name, because the values may be meant for another machine.
final class RejectedValues {
    private static final List<Key<?>> OF_MACHINE =
            List.of(Keys.MEMBERS, Keys.MEMBER_ADDRESS, Keys.SECRET_FILE, AccessKeys.FIRST_USER_FILE);

    private RejectedValues() {}

    /// Returns the reason for each rejected value, by key. A node accepts all other values together.
    static Map<String, String> among(Map<String, String> values) {
        var open = portable(values);
        var accepted = new HashMap<String, String>();
        var reasons = new HashMap<String, String>();
        // A value may need a later one, as a large message needs a large frame.
        do {
            reasons.clear();
            open.forEach((key, value) -> {
                accepted.put(key, value);
                problem(accepted).ifPresent(why -> reasons.put(key, why.message()));
                if (reasons.containsKey(key)) accepted.remove(key);
            });
        } while (open.keySet().retainAll(reasons.keySet()));
        return reasons;
    }

    /// Returns what the TLS settings lack. They are not among the rejected values, because a node must not start
    /// without the encryption that its file demands.
    static Optional<InvalidValue> tlsProblem(Map<String, String> values) {
        try {
            var _ = TlsKeys.settings(Configuration.of("", portable(values), Map.of(), Map.of()));
            return Optional.empty();
        } catch (ConfigException | IllegalArgumentException e) {
            return Optional.of(new InvalidValue(String.valueOf(e.getMessage())));
        }
    }

    private static Optional<InvalidValue> problem(Map<String, String> values) {
        try {
            var _ = ConfiguredSettings.of(Configuration.of("", values, Map.of(), Map.of()), Optional.empty());
            return Optional.empty();
        } catch (ConfigException | IllegalArgumentException e) {
            return Optional.of(new InvalidValue(String.valueOf(e.getMessage())));
        }
    }

    private static Map<String, String> portable(Map<String, String> values) {
        var portable = new LinkedHashMap<>(values);
        OF_MACHINE.forEach(key -> portable.remove(key.name()));
        return portable;
    }
}
