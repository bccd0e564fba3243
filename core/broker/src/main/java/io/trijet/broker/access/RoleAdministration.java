// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.access;

import io.trijet.broker.feature.Feature;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.UserRules;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.RolesOfUser;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateProposals;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Assigns roles to users (4044). `AclAdministration` manages the permissions of a role as if it were a user.
///
/// Owned by the first shard's lane.
public final class RoleAdministration implements Feature {
    private final FeatureLevel level;
    private final Supplier<? extends Catalog> catalog;
    private final StateProposals changes;

    public RoleAdministration(FeatureLevel level, Supplier<? extends Catalog> catalog, StateProposals changes) {
        this.level = level;
        this.catalog = catalog;
        this.changes = changes;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(UserRequest.GiveRoles.class, this::give);
    }

    private void give(UserRequest.GiveRoles request, Exchange exchange) {
        var table = catalog.get().access();
        var tooEarly = level.rejection(FeatureLevel.ROLES, "user roles");
        var fault = fault(request.roles(), table);
        if (tooEarly.isPresent()) exchange.reject(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, tooEarly.get());
        else if (table.user(request.user()) == null)
            exchange.reject(ResponseCode.NO_PERMISSION, "The user is not exist");
        else if (fault.isPresent()) exchange.reject(ResponseCode.INVALID_PARAMETER, fault.get());
        else if (table.roles(request.user()).equals(request.roles())) exchange.answer(Response.ok());
        else
            changes.make(
                    new StateChange.RolesGiven(new RolesOfUser(request.user(), request.roles())),
                    exchange,
                    Response.ok());
    }

    private static Optional<String> fault(List<String> roles, AccessTable table) {
        if (roles.size() > UserRules.MAX_ROLES_OF_USER)
            return Optional.of("a user can have at most " + UserRules.MAX_ROLES_OF_USER + " roles");
        var known = table.allRoles();
        return roles.stream()
                .filter(role -> !known.contains(role))
                .findFirst()
                .map(role -> "role " + role + " does not exist; existing roles: " + known
                        + ". A role is created with its first policy");
    }
}
