// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.Optional;

/// An action of a user on a resource (RocketMQ: `Action`). In a policy, `ALL` matches every action.
public enum Action {
    ALL("All"),
    PUB("Pub"),
    SUB("Sub"),
    CREATE("Create"),
    UPDATE("Update"),
    DELETE("Delete"),
    GET("Get"),
    LIST("List");

    private final String text;

    Action(String text) {
        this.text = text;
    }

    /// Parses an action name in any letter case. Returns empty if it is unknown.
    public static Optional<Action> of(String text) {
        for (var action : values()) if (action.text.equalsIgnoreCase(text.strip())) return Optional.of(action);
        return Optional.empty();
    }

    /// Returns the name as RocketMQ's tools spell it.
    public String text() {
        return text;
    }
}
