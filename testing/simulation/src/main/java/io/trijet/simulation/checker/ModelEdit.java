// SPDX-License-Identifier: Apache-2.0
package io.trijet.simulation.checker;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The checker's model of an edit, which shares no code with the controller.
///
/// The state of a topic, group, user or scope is a map from settings to values, and is empty if the resource does not
/// exist. A new resource starts from `defaults`.
public record ModelEdit(Kind kind, Map<String, String> defaults, Map<String, String> set, Set<String> removed) {
    /// The effect of an edit on a resource that exists, and on one that does not.
    public enum Kind {
        /// Creates a missing resource, and leaves an existing one unchanged.
        CREATE,
        /// Changes an existing resource, and does not create a missing one.
        ALTER,
        CREATE_OR_ALTER,
        DELETE
    }

    /// Returns the state after this edit.
    Map<String, String> applyTo(Map<String, String> state) {
        return switch (kind) {
            case CREATE -> state.isEmpty() ? merged(defaults) : state;
            case ALTER -> state.isEmpty() ? state : merged(state);
            case CREATE_OR_ALTER -> merged(state.isEmpty() ? defaults : state);
            case DELETE -> Map.of();
        };
    }

    private Map<String, String> merged(Map<String, String> state) {
        var next = new TreeMap<>(state);
        next.keySet().removeAll(removed);
        next.putAll(set);
        return next;
    }

    /// Returns whether this edit may succeed in the given state without changing it.
    boolean isInEffect(Map<String, String> state) {
        return applyTo(state).equals(state) && (set.isEmpty() || !state.isEmpty());
    }

    /// Returns whether this edit can give a setting the given value.
    boolean writes(Map.Entry<String, String> setting) {
        return set.entrySet().contains(setting) || applyTo(Map.of()).entrySet().contains(setting);
    }

    @Override
    public String toString() {
        return kind + " " + set + (removed.isEmpty() ? "" : " without " + removed);
    }
}
