// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.controller.catalog.ListResponses;
import io.trijet.controller.catalog.ListResponses.Draft;
import io.trijet.controller.edit.EditHandler;
import io.trijet.protocol.Response;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.edit.Edit;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.Catalog;
import java.util.List;
import java.util.function.Supplier;

/// Changes and describes the policies of users and roles (3006 to 3010), and assigns roles to users (4044). The
/// permissions of a role are managed as if it were a user.
///
/// Owned by the first shard's lane. Repeating a change that was already applied succeeds, as in `UserAdministration`.
public final class AclAdministration implements Feature {
    private final Supplier<? extends Catalog> catalog;
    private final EditHandler edits;
    private final ListResponses lists;

    public AclAdministration(Supplier<? extends Catalog> catalog, EditHandler edits, ListResponses lists) {
        this.catalog = catalog;
        this.edits = edits;
        this.lists = lists;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.on(
                UserRequest.PutAcl.class,
                (request, exchange) -> edits.applyTranslated(List.of(new Edit.PutAcl(request.entries())), exchange));
        handlers.on(
                UserRequest.DeleteAcl.class,
                (request, exchange) -> edits.applyTranslated(
                        List.of(new Edit.DeleteAcl(request.user(), request.resource(), request.ofDefaults())),
                        exchange));
        handlers.on(UserRequest.DescribeAcl.class, this::describe);
        handlers.on(UserRequest.ListAcls.class, this::list);
        handlers.on(
                UserRequest.GiveRoles.class,
                (request, exchange) ->
                        edits.applyTranslated(List.of(new Edit.SetRoles(request.user(), request.roles())), exchange));
    }

    private AccessTable table() {
        return catalog.get().access();
    }

    private void describe(UserRequest.DescribeAcl request, Exchange exchange) {
        lists.respond(exchange, () -> {
            var acl = table().acl(request.user());
            var ofRoles = table().aclsOfRoles(request.user());
            return acl.isEmpty() && ofRoles.isEmpty()
                    ? Draft.of(Response.ok())
                    : lists.bounded(new AclInfo(acl, ofRoles).toJson(), "query one role at a time");
        });
    }

    private void list(UserRequest.ListAcls request, Exchange exchange) {
        lists.respond(exchange, () -> new AclListing(table(), request).draft(lists));
    }
}
