// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/// A permission that a request requires. Super users have all permissions.
public sealed interface RequiredAccess {
    /// Permission for at least one of the actions on the resource.
    record ToResource(Resource resource, Set<Action> anyOf) implements RequiredAccess {
        /// Returns the form used in logs, such as `Topic:orders Create`.
        @Override
        public String toString() {
            return resource + " " + anyOf.stream().map(Action::text).collect(Collectors.joining("|"));
        }
    }

    /// Permission to change a user. Only a super user may change a super user or grant that status.
    record ToUser(String name, boolean isMadeSuper) implements RequiredAccess {
        @Override
        public String toString() {
            return "User:" + name + (isMadeSuper ? " Super" : "");
        }
    }

    /// Permission to change the settings of a `SettingScope`, which only super users have.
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
