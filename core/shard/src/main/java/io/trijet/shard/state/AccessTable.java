// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.access.SecretUse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Users, their roles, and the policies of both, keyed by user name; a role's policies are keyed by `RoleName.asUser`.
///
/// Immutable and thread-safe. Tables are compared by identity: the same object means the same content, but different
/// objects may have equal content.
public final class AccessTable {
    static final AccessTable EMPTY =
            new AccessTable(StateSizes.USERS.empty(), StateSizes.ACLS.empty(), StateSizes.ROLES.empty(), 0);

    private final SizedMap<String, User> users;
    private final SizedMap<String, Acl> acls;
    private final SizedMap<String, RolesOfUser> roles;
    private final int superCount;

    private AccessTable(
            SizedMap<String, User> users,
            SizedMap<String, Acl> acls,
            SizedMap<String, RolesOfUser> roles,
            int superCount) {
        this.users = users;
        this.acls = acls;
        this.roles = roles;
        this.superCount = superCount;
    }

    /// Returns all users, sorted by name.
    public Collection<User> users() {
        return users.values();
    }

    public boolean hasSuperUser() {
        return superCount > 0;
    }

    private int superCountWithout(String name) {
        var user = users.get(name);
        return user != null && user.isSuper() ? superCount - 1 : superCount;
    }

    /// Returns the ACLs of all users and roles that have policies, sorted by name.
    public Collection<Acl> acls() {
        return acls.values();
    }

    /// Returns the role assignments of all users that have roles, sorted by user.
    public Collection<RolesOfUser> roles() {
        return roles.values();
    }

    public @Nullable User user(String name) {
        return users.get(name);
    }

    /// Returns the user's own policies, or an empty ACL if there are none.
    public Acl acl(String user) {
        var acl = acls.get(user);
        return acl == null ? Acl.none(user) : acl;
    }

    /// Returns the user's own policies combined with those of its roles.
    public Acl effectiveAcl(String user) {
        var own = acl(user);
        return roles.get(user) == null ? own : own.and(aclsOfRoles(user));
    }

    /// Returns the ACLs of the user's roles, omitting roles without policies.
    public List<Acl> aclsOfRoles(String user) {
        return roles(user).stream()
                .map(role -> acl(RoleName.asUser(role)))
                .filter(acl -> !acl.isEmpty())
                .toList();
    }

    /// Returns the names of the user's roles.
    public List<String> roles(String user) {
        var given = roles.get(user);
        return given == null ? List.of() : given.roles();
    }

    /// Returns the names of all roles. A role exists only while it has policies.
    public SortedSet<String> allRoles() {
        var names = new TreeSet<String>();
        for (var subject : acls.map().tailMap(RoleName.asUser("")).keySet()) {
            if (!RoleName.isRole(subject)) break;
            names.add(RoleName.of(subject));
        }
        return names;
    }

    long bytes() {
        return users.bytes() + acls.bytes() + roles.bytes();
    }

    AccessTable with(User user) {
        return new AccessTable(
                users.with(user.name(), user), acls, roles, superCountWithout(user.name()) + (user.isSuper() ? 1 : 0));
    }

    /// Returns a table with updated times at which users last signed with their new and previous secrets. Ignores
    /// users that have no secret rotation in progress.
    AccessTable after(Iterable<SecretUse> uses) {
        var changed = users;
        for (var use : uses) {
            var user = changed.get(use.user());
            var rotation = user == null ? Optional.<SecretRotation>empty() : user.rotation();
            if (user != null && rotation.isPresent())
                changed = changed.with(user.name(), user.with(rotation.get().after(use)));
        }
        return new AccessTable(changed, acls, roles, superCount);
    }

    /// Returns a table without the user, its policies and its role assignments.
    AccessTable without(String user) {
        return new AccessTable(users.without(user), acls.without(user), roles.without(user), superCountWithout(user));
    }

    /// Returns a table with the user's policies replaced. An empty ACL removes them.
    AccessTable with(Acl acl) {
        return new AccessTable(
                users, acl.isEmpty() ? acls.without(acl.user()) : acls.with(acl.user(), acl), roles, superCount);
    }

    AccessTable with(RolesOfUser given) {
        return new AccessTable(
                users,
                acls,
                given.roles().isEmpty() ? roles.without(given.user()) : roles.with(given.user(), given),
                superCount);
    }
}
