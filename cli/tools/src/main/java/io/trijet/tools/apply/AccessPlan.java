// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.body.UserAccount;
import io.trijet.protocol.body.UserInfo;
import io.trijet.tools.apply.Change.Detail;
import io.trijet.tools.apply.Change.Kind;
import io.trijet.tools.apply.WantedState.Section;
import io.trijet.tools.exit.Failure;
import io.trijet.tools.wire.UserAdmin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/// The changes that make users, roles and their policies match the files. `roles` are those assigned to users, and
/// `self` is the user that makes the changes. Pure except for `run` and `finish`.
record AccessPlan(
        String self,
        List<Change> userChanges,
        List<String> notes,
        List<UserInfo> creations,
        List<UserInfo> updates,
        SortedMap<String, List<String>> roles,
        List<String> deletions,
        PolicyPlan policies) {
    private static final String USER = "user";

    /// Computes the plan. Users, roles and policies that the files omit are deleted only if `prunes` is true. The
    /// calling user, `self`, is never deleted.
    static AccessPlan of(WantedState wanted, PresentState present, boolean prunes, String self, FileErrors faults) {
        var plan = new AccessPlan(
                self,
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new TreeMap<>(),
                new ArrayList<>(),
                PolicyPlan.empty());
        plan.compareRoles(wanted, present, prunes, faults);
        var roles = rolesAfter(wanted, present, prunes);
        wanted.users().forEach((name, user) -> {
            var before = present.users().get(name);
            if (before == null) plan.create(name, user, faults);
            else plan.update(name, user, before);
            user.roles().stream()
                    .flatMap(List::stream)
                    .filter(role -> plan.roles.containsKey(name) && !roles.contains(role))
                    .forEach(role -> faults.add(
                            user.place(), "role " + role + " does not exist: a role is created by its first policy"));
            plan.policies.compare(acl(name, present), user.policies(), prunes);
        });
        if (prunes && wanted.sections().contains(Section.USERS)) {
            for (var name : present.users().keySet()) {
                if (wanted.users().containsKey(name) || name.equals(self)) continue;
                plan.deletions.add(name);
                plan.userChanges.add(Change.of(Kind.DELETE, USER, name, List.of()));
            }
        }
        return plan;
    }

    private static Acl acl(String user, PresentState present) {
        return present.acls().getOrDefault(user, Acl.none(user));
    }

    /// Plans the changes to roles. A role exists as long as it has policies, so pruning it removes all its
    /// policies.
    private void compareRoles(WantedState wanted, PresentState present, boolean prunes, FileErrors faults) {
        var none = new WantedPolicies(Optional.of(List.of()), Optional.of(List.of()));
        wanted.roles().forEach((name, role) -> {
            var before = acl(RoleName.asUser(name), present);
            if (role.policies().after(before).isEmpty())
                faults.add(role.place(), "role " + name + " needs at least one policy to exist");
            policies.compare(before, role.policies(), prunes);
        });
        if (!prunes || !wanted.sections().contains(Section.ROLES)) return;
        for (var name : present.roles())
            if (!wanted.roles().containsKey(name)) policies.compare(acl(RoleName.asUser(name), present), none, true);
    }

    private static TreeSet<String> rolesAfter(WantedState wanted, PresentState present, boolean prunes) {
        var roles = new TreeSet<>(wanted.roles().keySet());
        if (!prunes || !wanted.sections().contains(Section.ROLES)) roles.addAll(present.roles());
        return roles;
    }

    private void create(String name, WantedUser user, FileErrors faults) {
        if (user.secret().isEmpty()) {
            var why = user.secretError().isEmpty()
                    ? "'secret: ${NAME}' reads one from the environment, 'secret-file: FILE' from a file"
                    : user.secretError();
            faults.add(user.place(), "user " + name + " is new and needs a secret: " + why);
            return;
        }
        creations.add(new UserInfo(
                name,
                user.secret(),
                Optional.of(user.isSuper().orElse(false)),
                Optional.of(user.isEnabled().orElse(true))));
        var details = new ArrayList<Detail>();
        if (user.isSuper().orElse(false)) details.add(new Detail(UserReader.SUPER, "", "true"));
        if (!user.isEnabled().orElse(true)) details.add(new Detail(UserReader.ENABLED, "", "false"));
        compareRoles(name, List.of(), user, details);
        userChanges.add(Change.of(Kind.MAKE, USER, name, details));
    }

    /// Plans the changes to an existing user. The secret is changed only if the caller is a super user, because no
    /// other caller can read the current secret to compare it.
    private void update(String name, WantedUser user, UserAccount account) {
        var before = account.info();
        var details = new ArrayList<Detail>();
        boolean isNewSecret = user.secret().isPresent()
                && before.password().isPresent()
                && !user.secret().equals(before.password());
        if (isNewSecret) details.add(new Detail("secret", "", ""));
        var reason = user.secret().isPresent() && before.password().isEmpty()
                ? "only a super user can compare secrets"
                : user.secretError();
        if (!reason.isEmpty()) notes.add("user " + name + " keeps its secret: " + reason);
        compare(UserReader.SUPER, before.isSuper().orElse(false), user.isSuper(), details);
        compare(UserReader.ENABLED, before.isEnabled().orElse(true), user.isEnabled(), details);
        if (!details.isEmpty())
            updates.add(new UserInfo(
                    name, isNewSecret ? user.secret() : Optional.empty(), user.isSuper(), user.isEnabled()));
        compareRoles(name, account.roles(), user, details);
        if (!details.isEmpty()) userChanges.add(Change.of(Kind.CHANGE, USER, name, details));
    }

    private static void compare(String key, boolean before, Optional<Boolean> wanted, List<Detail> details) {
        if (wanted.isPresent() && wanted.get() != before)
            details.add(new Detail(key, Boolean.toString(before), Boolean.toString(wanted.get())));
    }

    /// Plans a role assignment if the user's desired roles differ from its current roles, `before`. Order is
    /// ignored.
    private void compareRoles(String name, List<String> before, WantedUser user, List<Detail> details) {
        var wanted = new TreeSet<>(user.roles().orElse(before));
        if (wanted.equals(new TreeSet<>(before))) return;
        roles.put(name, List.copyOf(wanted));
        details.add(new Detail(
                UserReader.ROLES, String.join(",", before), wanted.isEmpty() ? "none" : String.join(",", wanted)));
    }

    /// Returns the names of the users and roles that the plan affects, including through their policies.
    Set<String> subjects() {
        var names = new TreeSet<String>();
        for (var change : userChanges) names.add(change.name());
        for (var acl : policies.puts()) names.add(acl.user());
        for (var removal : policies.removals()) names.add(removal.user());
        return names;
    }

    Stream<Change> changes() {
        return Stream.concat(userChanges.stream(), policies.changes().stream());
    }

    /// Applies the changes, except that deletions, and updates that would lock the caller out, are left to
    /// `finish`. Roles are assigned last, because a role exists only once it has policies.
    void run(UserAdmin users) throws Failure {
        for (var user : sorted(creations, this::creationRank)) users.create(user);
        for (var user : sorted(updates, user -> isRevoking(user) ? 1 : 0)) if (!locksOut(user)) users.update(user);
        for (var acl : policies.puts()) users.put(acl);
        for (var given : roles.entrySet()) users.setRoles(given.getKey(), given.getValue());
    }

    private static List<UserInfo> sorted(List<UserInfo> users, ToIntFunction<UserInfo> rank) {
        return users.stream().sorted(Comparator.comparingInt(rank)).toList();
    }

    /// Returns the sort key for creating users: the caller first, other super users last. Once a super user exists,
    /// only super users may create users.
    private int creationRank(UserInfo user) {
        if (user.name().equals(self)) return 0;
        return user.isSuper().orElse(false) ? 2 : 1;
    }

    /// Returns whether the update demotes or disables the user. Such updates run after the others, because the
    /// cluster protects its last super user.
    private static boolean isRevoking(UserInfo update) {
        return !update.isSuper().orElse(true) || !update.isEnabled().orElse(true);
    }

    /// Returns whether the update changes the caller's own secret or revokes its access, so that the cluster would
    /// reject the remaining requests.
    private boolean locksOut(UserInfo update) {
        return update.name().equals(self) && (update.password().isPresent() || isRevoking(update));
    }

    /// Applies the deletions, then any update that locks the caller out. This is the last step of a run.
    void finish(UserAdmin users) throws Failure {
        for (var removal : policies.removals()) {
            if (removal.isDefault()) users.removeDefault(removal.user(), removal.resource());
            else users.removeAcl(removal.user(), removal.resource());
        }
        for (var user : deletions) users.delete(user);
        for (var user : updates) if (locksOut(user)) users.update(user);
    }
}
