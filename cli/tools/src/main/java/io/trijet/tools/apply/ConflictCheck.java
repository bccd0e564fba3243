// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.body.UserAccount;
import io.trijet.tools.wire.ConflictFailure;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Compares the state from which a plan was computed with a later reading, for the resources that the plan changes.
/// A plan takes many requests, so only this check can report a conflict before the first change. Pure.
public record ConflictCheck(PresentState planned, PresentState current) {
    public void requireUnchanged(Plan plan) throws ConflictFailure {
        require("topic", plan.topics().before().keySet(), (state, name) -> ConfigPlan.onEach(name, state.topics()));
        require("group", plan.groups().before().keySet(), (state, name) -> ConfigPlan.onEach(name, state.groups()));
        require(
                "a setting or quota of",
                plan.settings().scopes(),
                (state, scope) -> Optional.ofNullable(state.settings().get(scope)));
        require("user or role", plan.access().subjects(), ConflictCheck::access);
    }

    private void require(String what, Collection<String> names, BiFunction<PresentState, String, ?> value)
            throws ConflictFailure {
        for (var name : names)
            if (!value.apply(planned, name).equals(value.apply(current, name)))
                throw new ConflictFailure(what + " " + name + " has changed since it was read");
    }

    /// Returns the values of a user or role, without the times at which its secrets were last used.
    private static List<?> access(PresentState state, String name) {
        var user = Optional.ofNullable(state.users().get(name));
        return List.of(
                user.map(UserAccount::info),
                user.map(UserAccount::roles),
                Optional.ofNullable(state.acls().get(name)));
    }
}
