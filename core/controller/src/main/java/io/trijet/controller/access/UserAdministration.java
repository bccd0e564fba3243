// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.access;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.dispatch.access.AccessControl;
import io.trijet.protocol.Response;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.UserRequest;
import io.trijet.protocol.access.SecretUse;
import io.trijet.protocol.access.UserRules;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.json.Json;
import io.trijet.protocol.json.JsonValue;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.feature.Feature;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestHandlers;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.Catalog;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateProposals;
import io.trijet.shard.state.User;
import java.util.Optional;
import java.util.function.Supplier;

/// Creates, updates and describes users (3001 to 3005).
///
/// Owned by the first shard's lane. Tools send the same change to each broker of a cluster, and here all brokers share
/// one user table, so repeating a change that was already applied succeeds.
public final class UserAdministration implements Feature {
    private final AccessSettings settings;
    private final AccessControl control;
    private final FeatureLevel level;
    private final Supplier<? extends Catalog> catalog;
    private final StateProposals changes;

    public UserAdministration(
            AccessSettings settings,
            AccessControl control,
            FeatureLevel level,
            Supplier<? extends Catalog> catalog,
            StateProposals changes) {
        this.settings = settings;
        this.control = control;
        this.level = level;
        this.catalog = catalog;
        this.changes = changes;
    }

    @Override
    public void install(RequestHandlers handlers) {
        handlers.guard(request -> control.rejectionOfChange(table(), request));
        handlers.on(UserRequest.CreateUser.class, (request, exchange) -> create(request.user(), exchange));
        handlers.on(UserRequest.UpdateUser.class, (request, exchange) -> update(request.user(), exchange));
        handlers.on(UserRequest.DeleteUser.class, this::delete);
        handlers.on(UserRequest.DescribeUser.class, this::describe);
        handlers.on(UserRequest.ListUsers.class, this::list);
    }

    private AccessTable table() {
        return catalog.get().access();
    }

    private void create(UserInfo wanted, Exchange exchange) {
        var tooEarly = level.rejection("users and permissions");
        if (exchange.rejectIfPresent(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, tooEarly)) return;
        if (exchange.rejectIfPresent(ResponseCode.INVALID_PARAMETER, fault(wanted))) return;
        var user = new User(
                wanted.name(),
                settings.secrets().seal(wanted.name(), wanted.password().orElseThrow()),
                wanted.isSuper().orElse(false),
                wanted.isEnabled().orElse(true));
        var before = table().user(user.name());
        if (before == null) put(user, exchange);
        else if (before.equals(user)) exchange.answer(Response.ok());
        else exchange.reject(ResponseCode.NO_PERMISSION, "The user is existed");
    }

    private Optional<String> fault(UserInfo wanted) {
        var name = wanted.name();
        var nameFault = UserRules.nameFault(name);
        if (nameFault.isPresent()) return nameFault;
        if (wanted.password().isEmpty()) return Optional.of("password can not be blank");
        if (table().users().size() >= settings.maxUsers() && table().user(name) == null)
            return Optional.of("the maximum of " + settings.maxUsers() + " users is reached: max-users");
        return secretFault(wanted);
    }

    static Optional<String> secretFault(UserInfo wanted) {
        return wanted.password().flatMap(UserRules::secretFault);
    }

    private void update(UserInfo wanted, Exchange exchange) {
        var before = table().user(wanted.name());
        if (before == null) {
            exchange.reject(ResponseCode.NO_PERMISSION, "The user is not exist");
            return;
        }
        if (exchange.rejectIfPresent(ResponseCode.INVALID_PARAMETER, secretFault(wanted))) return;
        var user = new User(
                before.name(),
                wanted.password()
                        .map(secret -> settings.secrets().seal(before.name(), secret))
                        .orElse(before.sealedSecret()),
                wanted.isSuper().orElse(before.isSuper()),
                wanted.isEnabled().orElse(before.isEnabled()),
                wanted.password().isPresent() ? Optional.empty() : before.rotation());
        boolean isAdministrator = user.isSuper() && user.isEnabled();
        if (!isAdministrator && isLastSuper(before) && (isNeeded() || user.isSuper())) rejectLast(exchange);
        else if (before.equals(user)) exchange.answer(Response.ok());
        else put(user, exchange);
    }

    private void put(User user, Exchange exchange) {
        changes.make(new StateChange.UserPut(user), exchange, Response.ok());
    }

    private void delete(UserRequest.DeleteUser request, Exchange exchange) {
        var before = table().user(request.name());
        if (before == null) exchange.answer(Response.ok());
        else if (isNeeded() && isLastSuper(before)) rejectLast(exchange);
        else changes.make(new StateChange.UserDeleted(before.name()), exchange, Response.ok());
    }

    /// Where nothing is checked a cluster may do without users again; but one whose only super user is disabled could
    /// not be administered any more.
    private boolean isNeeded() {
        return settings.mode() != AccessMode.DISABLED;
    }

    private boolean isLastSuper(User user) {
        return user.isSuper()
                && user.isEnabled()
                && table().users().stream()
                                .filter(other -> other.isSuper() && other.isEnabled())
                                .count()
                        == 1;
    }

    private static void rejectLast(Exchange exchange) {
        exchange.reject(ResponseCode.NO_PERMISSION, "this is the last enabled super user: create another one first");
    }

    private void describe(UserRequest.DescribeUser request, Exchange exchange) {
        var user = table().user(request.name());
        exchange.answer(
                user == null
                        ? Response.ok()
                        : Response.ok(account(user, isShown(exchange)).encode()));
    }

    private void list(UserRequest.ListUsers request, Exchange exchange) {
        boolean isShown = isShown(exchange);
        var found = table().users().stream()
                .filter(user -> user.name().contains(request.filter()))
                .map(user -> account(user, isShown).toJson())
                .toList();
        exchange.answer(found.isEmpty() ? Response.ok() : Response.ok(Json.writeBytes(JsonValue.Array.of(found))));
    }

    /// `copyUser` needs the secrets; they are returned only to a super user.
    private boolean isShown(Exchange exchange) {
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
