// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.protocol.Limits;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.access.UserRules;
import io.trijet.protocol.body.AclInfo;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.feature.Feature;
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

/// Changes and describes the policies of users and roles (3006 to 3010), and assigns roles to users (4044). The
/// permissions of a role are managed as if it were a user.
///
/// Owned by the first shard's lane. Repeating a change that was already applied succeeds, as in `UserAdministration`.
public final class AclAdministration implements Feature {
    private final FeatureLevel level;
    private final Supplier<? extends Catalog> catalog;
    private final StateProposals changes;
    private final Limits limits;

    public AclAdministration(
            FeatureLevel level, Supplier<? extends Catalog> catalog, StateProposals changes, Limits limits) {
        this.level = level;
        this.catalog = catalog;
        this.changes = changes;
        this.limits = limits;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(UserRequest.PutAcl.class, this::put);
        handlers.on(UserRequest.DeleteAcl.class, this::delete);
        handlers.on(UserRequest.DescribeAcl.class, this::describe);
        handlers.on(UserRequest.ListAcls.class, this::list);
        handlers.on(UserRequest.GiveRoles.class, this::giveRoles);
    }

    private AccessTable table() {
        return catalog.get().access();
    }

    private void put(UserRequest.PutAcl request, Exchange exchange) {
        var user = request.entries().user();
        if (RoleName.isRole(user) ? isNoRole(user, exchange) : isNoUser(user, exchange)) return;
        var after = table().acl(user).with(request.entries());
        int entries = after.custom().size() + after.defaults().size();
        if (entries > UserRules.MAX_POLICY_ENTRIES)
            exchange.reject(
                    ResponseCode.INVALID_PARAMETER,
                    AclInfo.subjectOf(user) + " would have " + entries + " policy entries; the maximum is "
                            + UserRules.MAX_POLICY_ENTRIES + ": use prefixes");
        else change(after, exchange);
    }

    private boolean isNoUser(String user, Exchange exchange) {
        if (table().user(user) != null) return false;
        exchange.reject(ResponseCode.NO_PERMISSION, "The subject of " + AclInfo.subjectOf(user) + " is not exist.");
        return true;
    }

    /// A role begins with its first policy.
    private boolean isNoRole(String user, Exchange exchange) {
        var tooEarly = level.rejection(FeatureLevel.ROLES, "user roles");
        if (exchange.rejectIfPresent(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, tooEarly)) return true;
        boolean isFull = table().acl(user).isEmpty() && table().allRoles().size() >= UserRules.MAX_ROLES;
        var fault = isFull
                ? Optional.of("the maximum of " + UserRules.MAX_ROLES + " roles is reached")
                : UserRules.nameFault(RoleName.of(user));
        return exchange.rejectIfPresent(ResponseCode.INVALID_PARAMETER, fault);
    }

    private void delete(UserRequest.DeleteAcl request, Exchange exchange) {
        var before = table().acl(request.user());
        change(
                request.resource()
                        .map(resource -> before.without(resource, request.ofDefaults()))
                        .orElseGet(() -> Acl.none(request.user())),
                exchange);
    }

    private void change(Acl after, Exchange exchange) {
        if (after.equals(table().acl(after.user()))) exchange.answer(Response.ok());
        else changes.make(new StateChange.AclPut(after), exchange, Response.ok());
    }

    private void giveRoles(UserRequest.GiveRoles request, Exchange exchange) {
        var table = table();
        var tooEarly = level.rejection(FeatureLevel.ROLES, "user roles");
        var fault = rolesFault(request.roles(), table);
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

    private static Optional<String> rolesFault(List<String> roles, AccessTable table) {
        if (roles.size() > UserRules.MAX_ROLES_OF_USER)
            return Optional.of("a user can have at most " + UserRules.MAX_ROLES_OF_USER + " roles");
        var known = table.allRoles();
        return roles.stream()
                .filter(role -> !known.contains(role))
                .findFirst()
                .map(role -> "role " + role + " does not exist; existing roles: " + known
                        + ". A role is created with its first policy");
    }

    private void describe(UserRequest.DescribeAcl request, Exchange exchange) {
        var acl = table().acl(request.user());
        var ofRoles = table().aclsOfRoles(request.user());
        exchange.answer(
                acl.isEmpty() && ofRoles.isEmpty() ? Response.ok() : Response.ok(new AclInfo(acl, ofRoles).encode()));
    }

    private void list(UserRequest.ListAcls request, Exchange exchange) {
        exchange.answer(new AclListing(table(), request).response(limits.frameBytes()));
    }
}
