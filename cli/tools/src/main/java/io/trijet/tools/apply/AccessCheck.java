// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.access.UserRules;
import io.trijet.protocol.body.CatalogLimits;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.tools.apply.WantedState.Section;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The part of `PlanCheck` for users, roles and policies. Pure.
record AccessCheck(WantedState wanted, PresentState present, Plan plan, CatalogLimits limits) {
    void check(FileErrors faults) {
        var access = plan.access();
        int userCount = present.users().size();
        int maxUsers = limits.counts().getOrDefault(CatalogLimits.MAX_USERS, Integer.MAX_VALUE);
        for (var user : access.creations()) {
            var place = placeOf(user.name());
            UserRules.validateName(user.name()).ifPresent(why -> faults.add(place, why.message()));
            PlanCheck.require(CatalogLimits.USERS, limits, place, faults);
            if (++userCount > maxUsers)
                faults.add(place, "this would exceed the limit of " + maxUsers + " users (max-users)");
        }
        changedUsers()
                .forEach(user -> user.password()
                        .flatMap(UserRules::validateSecret)
                        .ifPresent(why -> faults.add(placeOf(user.name()), why.message())));
        access.roles().forEach((user, roles) -> {
            var place = wanted.places().of(Section.USERS, user, UserReader.ROLES);
            PlanCheck.require(CatalogLimits.ROLES, limits, place, faults);
            if (roles.size() > UserRules.MAX_ROLES_OF_USER)
                faults.add(place, "a user can have at most " + UserRules.MAX_ROLES_OF_USER + " roles");
        });
        checkPolicies(faults);
        checkLastSuperUser(faults);
        checkFirstSuperUser(faults);
    }

    private Stream<UserInfo> changedUsers() {
        return Stream.concat(plan.access().creations().stream(), plan.access().updates().stream());
    }

    /// Returns where a user or role is defined in the YAML files. A role is given as `Role:NAME`.
    private Place placeOf(String subject) {
        return wanted.users().containsKey(subject)
                ? wanted.places().of(Section.USERS, subject)
                : wanted.places().of(Section.ROLES, RoleName.of(subject));
    }

    /// Validates role names, and checks the limits on the number of policies and roles. Policies and roles that the
    /// plan deletes still count towards the limits, because deletions run last.
    private void checkPolicies(FileErrors faults) {
        var roles = present.roles();
        for (var put : plan.access().policies().puts()) {
            var place = placeOf(put.user());
            var after = present.acls()
                    .getOrDefault(put.user(), Acl.none(put.user()))
                    .with(put);
            if (after.custom().size() + after.defaults().size() > UserRules.MAX_POLICY_ENTRIES)
                faults.add(place, "at most " + UserRules.MAX_POLICY_ENTRIES + " policies are allowed: use prefixes");
            if (!RoleName.isRole(put.user())) continue;
            var role = RoleName.of(put.user());
            PlanCheck.require(CatalogLimits.ROLES, limits, place, faults);
            UserRules.validateName(role).ifPresent(why -> faults.add(place, why.message()));
            if (roles.add(role) && roles.size() > UserRules.MAX_ROLES)
                faults.add(place, "this would exceed the limit of " + UserRules.MAX_ROLES + " roles");
        }
    }

    /// Reports an error if the plan leaves no enabled super user. The last super user can never be disabled. If
    /// authentication is on, it cannot be demoted or deleted either.
    private void checkLastSuperUser(FileErrors faults) {
        var enabled = present.users().values().stream()
                .map(UserAccount::info)
                .filter(user -> user.isSuper().orElse(false) && user.isEnabled().orElse(true))
                .map(UserInfo::name)
                .toList();
        var after = new TreeMap<String, UserInfo>();
        present.users().forEach((name, account) -> after.put(name, account.info()));
        changedUsers().forEach(user -> after.merge(user.name(), user, AccessCheck::updated));
        plan.access().deletions().forEach(after::remove);
        var supers = after.values().stream()
                .filter(user -> user.isSuper().orElse(false))
                .toList();
        if (enabled.isEmpty()
                || supers.stream().anyMatch(user -> user.isEnabled().orElse(true))) return;
        boolean isDisabled = supers.stream().anyMatch(user -> enabled.contains(user.name()));
        if (!isDisabled && !limits.authenticates()) return;
        var why = "no enabled super user would remain: keep one of " + String.join(", ", enabled) + " enabled";
        var named = enabled.stream()
                .filter(user -> wanted.users().containsKey(user))
                .findFirst();
        faults.add(named.map(this::placeOf).orElseGet(() -> wanted.places().of(Section.USERS)), why);
    }

    private static UserInfo updated(UserInfo before, UserInfo change) {
        return new UserInfo(
                before.name(),
                Optional.empty(),
                change.isSuper().or(before::isSuper),
                change.isEnabled().or(before::isEnabled));
    }

    /// Reports an error if creating the cluster's first super user would lock the caller out of the remaining
    /// steps. Once a super user exists, only super users may change users, policies and settings.
    private void checkFirstSuperUser(FileErrors faults) {
        var access = plan.access();
        var supers = changedUsers()
                .filter(user -> user.isSuper().orElse(false))
                .map(UserInfo::name)
                .toList();
        boolean hasOne = present.users().values().stream()
                .anyMatch(user -> user.info().isSuper().orElse(false));
        if (hasOne || supers.isEmpty() || supers.contains(access.self())) return;
        long guardedSteps = access.creations().stream()
                        .filter(user -> user.isSuper().orElse(false))
                        .count()
                + access.updates().size()
                + access.roles().size()
                + access.deletions().size()
                + access.policies().changes().size()
                + plan.settings().part(true).size()
                + plan.settings().removals().size();
        if (guardedSteps > 1)
            faults.add(
                    placeOf(supers.getFirst()),
                    supers.getFirst() + " would be the first super user, after which only super users may make"
                            + " the other changes: run this command as that user (TRIJET_CREDENTIALS)");
    }
}
