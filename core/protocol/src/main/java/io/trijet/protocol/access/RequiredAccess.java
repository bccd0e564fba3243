// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/// A permission that a request requires. Super users have all permissions.
public sealed interface RequiredAccess {
    /// One of these actions on the resource.
    record ToResource(Resource resource, Set<Action> anyOf) implements RequiredAccess {
        /// For logs: `Topic:orders Create`.
        @Override
        public String toString() {
            return resource + " " + anyOf.stream().map(Action::text).collect(Collectors.joining("|"));
        }
    }

    /// To change this user: only super users change super users, or make one.
    record ToUser(String name, boolean isMadeSuper) implements RequiredAccess {
        @Override
        public String toString() {
            return "User:" + name + (isMadeSuper ? " Super" : "");
        }
    }

    /// To change the settings of this scope (`SettingScope`): only super users do.
    record ToSettings(String scope) implements RequiredAccess {
        @Override
        public String toString() {
            return "Settings:" + scope;
        }
    }

    static RequiredAccess to(Resource resource, Action first, Action... others) {
        return new ToResource(resource, EnumSet.of(first, others));
    }
}
