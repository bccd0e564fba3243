// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RequiredAccess;
import io.trijet.protocol.access.RequiredAccess.ToResource;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.User;
import java.util.List;
import java.util.Optional;

/// Decides whether an authenticated user has a permission. Pure.
final class PermissionRules {
    private PermissionRules() {}

    /// Returns the denial of the first permission that the user lacks.
    static Optional<Denial> rejection(AccessTable users, User user, List<RequiredAccess> needed, String host) {
        if (user.isSuper()) return Optional.empty();
        return needed.stream()
                .flatMap(one -> rejection(users, user, one, host).stream())
                .findFirst();
    }

    private static Optional<Denial> rejection(AccessTable users, User user, RequiredAccess needed, String host) {
        return switch (needed) {
            case RequiredAccess.ToUser(var name, var isMadeSuper) -> {
                var other = users.user(name);
                boolean isAboutSuper = isMadeSuper || (other != null && other.isSuper());
                yield isAboutSuper
                        ? Denial.because("The super user can only be changed by super user")
                        : Optional.empty();
            }
            case RequiredAccess.ToSettings _ -> Denial.because("Settings can only be changed by super user");
            case ToResource resource ->
                rejection("User:" + user.name(), users.effectiveAcl(user.name()), resource, host);
        };
    }

    /// Decides by the policies in `acl`. `who` names their subject in the denial.
    static Optional<Denial> rejection(String who, Acl acl, ToResource needed, String host) {
        var entry = acl.decisive(needed.resource(), needed.anyOf(), host);
        if (entry.isPresent() && entry.get().isAllowed()) return Optional.empty();
        return Denial.because(who + " has no permission to access " + needed.resource() + " from " + host + ", "
                + (entry.isPresent() ? "the decision is deny." : "no matched policies."));
    }
}
