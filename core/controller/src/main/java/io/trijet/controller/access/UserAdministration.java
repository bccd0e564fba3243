// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.cluster.config.AccessSettings;
import io.trijet.controller.edit.EditHandler;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.protocol.Response;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.json.JsonValue;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.BoundedResponses;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.User;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Creates, updates and describes users (3001 to 3005).
///
/// Owned by the first shard's lane. Tools send the same change to each broker of a cluster, and here all brokers share
/// one user table, so repeating a change that was already applied succeeds.
public final class UserAdministration implements Feature {
    private final AccessSettings settings;
    private final AccessControl control;
    private final Supplier<? extends Catalog> catalog;
    private final EditHandler edits;
    private final BoundedResponses responses;

    public UserAdministration(
            AccessSettings settings,
            AccessControl control,
            Supplier<? extends Catalog> catalog,
            EditHandler edits,
            BoundedResponses responses) {

        this.settings = settings;
        this.control = control;
        this.catalog = catalog;
        this.edits = edits;
        this.responses = responses;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.guard(request -> control.rejectionOfChange(table(), request));
        handlers.on(
                UserRequest.CreateUser.class,
                (request, exchange) -> edits.applyTranslated(List.of(new Edit.CreateUser(request.user())), exchange));
        handlers.on(
                UserRequest.UpdateUser.class,
                (request, exchange) -> edits.applyTranslated(List.of(new Edit.AlterUser(request.user())), exchange));
        handlers.on(
                UserRequest.DeleteUser.class,
                (request, exchange) -> edits.applyTranslated(List.of(new Edit.DeleteUser(request.name())), exchange));
        handlers.on(UserRequest.DescribeUser.class, this::describe);
        handlers.on(UserRequest.ListUsers.class, this::list);
    }

    private AccessTable table() {
        return catalog.get().access();
    }

    private void describe(UserRequest.DescribeUser request, Exchange exchange) {
        var user = table().user(request.name());
        exchange.answer(
                user == null
                        ? Response.ok()
                        : Response.ok(account(user, mayShowSecrets(exchange)).encode()));
    }

    private void list(UserRequest.ListUsers request, Exchange exchange) {
        boolean isShown = mayShowSecrets(exchange);
        var found = table().users().stream()
                .filter(user -> user.name().contains(request.filter()))
                .toList();
        var list = JsonValue.Array.of(found, user -> account(user, isShown).toJson());
        exchange.answer(found.isEmpty() ? Response.ok() : responses.encode(list, "filter it by name"));
    }

    /// Returns whether the response may include secrets. RocketMQ's `copyUser` needs them, but only a super user
    /// receives them.
    private boolean mayShowSecrets(Exchange exchange) {
        return control.isOfSuperUser(exchange.request());
    }

    private UserAccount account(User user, boolean withSecret) {
        return new UserAccount(
                info(user, withSecret),
                table().roles(user.name()),
                user.rotation()
                        .map(rotation -> new UserAccount.Rotation(
                                rotation.untilMillis(),
                                new SecretUse(user.name(), rotation.newUsedMillis(), rotation.formerUsedMillis()))));
    }

    private UserInfo info(User user, boolean withSecret) {
        return new UserInfo(
                user.name(),
                withSecret ? settings.secrets().open(user.name(), user.sealedSecret()) : Optional.empty(),
                Optional.of(user.isSuper()),
                Optional.of(user.isEnabled()));
    }
}
