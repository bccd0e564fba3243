// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.cluster.config.AccessMode;
import io.trijet.cluster.config.AccessSettings;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.UserRules;
import io.trijet.protocol.body.UserInfo;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.User;
import java.util.Optional;

/// Plans the creation, alteration and deletion of a user.
record UserEdits(EditContext context, PlanDraft draft) {
    static final EditRejection NO_USER =
            new EditRejection.NotFound(ResponseCode.NO_PERMISSION, "The user is not exist");

    private static final EditRejection LAST_SUPER_USER = new EditRejection.Invalid(
            ResponseCode.NO_PERMISSION, "this is the last enabled super user: create another one first");

    /// The placeholder for any new secret in a preview. It differs from every stored secret.
    private static final String UNREAD_SECRET = "";

    /// Plans a user's creation. An identical existing user is accepted, because RocketMQ's tools send the same
    /// request to each broker.
    Optional<EditRejection> create(UserInfo wanted) {
        var rejection = context.level()
                .rejection("users and permissions")
                .map(Rejections::unsupported)
                .or(() -> fault(wanted));
        if (rejection.isPresent()) return rejection;
        var before = table().user(wanted.name());
        var secret = before != null && isPreview()
                ? before.sealedSecret()
                : seal(wanted.name(), wanted.password().orElseThrow());
        var user = new User(
                wanted.name(),
                secret,
                wanted.isSuper().orElse(false),
                wanted.isEnabled().orElse(true));
        if (before == null) draft.append(new StateChange.UserPut(user));
        else if (!before.equals(user))
            return Optional.of(new EditRejection.AlreadyExists(ResponseCode.NO_PERMISSION, "The user is existed"));
        return Optional.empty();
    }

    private Optional<EditRejection> fault(UserInfo wanted) {
        var name = wanted.name();
        var nameFault = UserRules.validateName(name);
        if (nameFault.isPresent()) return nameFault.map(Rejections::invalid);
        if (wanted.password().isEmpty()) return Optional.of(Rejections.invalid("password can not be blank"));
        if (table().users().size() >= settings().maxUsers() && table().user(name) == null)
            return Optional.of(
                    Rejections.invalid("the maximum of " + settings().maxUsers() + " users is reached: max-users"));
        return wanted.password().flatMap(UserRules::validateSecret).map(Rejections::invalid);
    }

    Optional<EditRejection> alter(UserInfo wanted) {
        var before = table().user(wanted.name());
        if (before == null) return Optional.of(NO_USER);
        var fault = wanted.password().flatMap(UserRules::validateSecret);
        if (fault.isPresent()) return fault.map(Rejections::invalid);
        var user = new User(
                before.name(),
                wanted.password().map(secret -> seal(before.name(), secret)).orElse(before.sealedSecret()),
                wanted.isSuper().orElse(before.isSuper()),
                wanted.isEnabled().orElse(before.isEnabled()),
                wanted.password().isPresent() ? Optional.empty() : before.rotation());
        // Even without access control, a cluster whose only super user is disabled could not be administered.
        if (!isAdministrator(user) && isLastAdministrator(before) && (checksAccess() || user.isSuper()))
            return Optional.of(LAST_SUPER_USER);
        if (!before.equals(user)) draft.append(new StateChange.UserPut(user));
        return Optional.empty();
    }

    Optional<EditRejection> delete(String name) {
        var before = table().user(name);
        if (before == null) return Optional.empty();
        if (checksAccess() && isLastAdministrator(before)) return Optional.of(LAST_SUPER_USER);
        draft.append(new StateChange.UserDeleted(name));
        return Optional.empty();
    }

    private String seal(String name, String secret) {
        return isPreview() ? UNREAD_SECRET : settings().secrets().seal(name, secret);
    }

    private boolean isPreview() {
        return context.purpose() == EditContext.Purpose.PREVIEW;
    }

    private boolean checksAccess() {
        return settings().mode() != AccessMode.DISABLED;
    }

    private boolean isLastAdministrator(User user) {
        return isAdministrator(user)
                && table().users().stream().filter(UserEdits::isAdministrator).count() == 1;
    }

    private static boolean isAdministrator(User user) {
        return user.isSuper() && user.isEnabled();
    }

    private AccessSettings settings() {
        return context.config().settings().access();
    }

    private AccessTable table() {
        return draft.catalog().access();
    }
}
