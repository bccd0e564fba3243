// SPDX-License-Identifier: Apache-2.0
package io.trijet.controller.edit;

import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.protocol.access.RoleName;
import io.trijet.protocol.access.UserRules;
import io.trijet.protocol.body.AclInfo;
import io.trijet.protocol.edit.Difference;
import io.trijet.protocol.edit.Edit;
import io.trijet.protocol.edit.EditRejection;
import io.trijet.protocol.edit.ExpectedState;
import io.trijet.replication.FeatureLevel;
import io.trijet.shard.state.AccessTable;
import io.trijet.shard.state.RolesOfUser;
import io.trijet.shard.state.StateChange;
import io.trijet.shard.state.StateSizes;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Plans the edits of users, roles and policies in their order, with at most one record each.
record AccessEdits(EditContext context, PlanDraft draft) {
    /// The heap size of planned policies beyond which a request may change no further ones. Each record holds all
    /// policies of its user or role, however small the edit.
    private static final int MAX_ACL_BYTES = 16 << 20;

    Optional<EditRejection> plan(List<Edit.OfAccess> edits, ExpectedState expected) {
        var before = table();
        return Rejections.first(edits, this::planOne).or(() -> describe(edits, expected, before));
    }

    /// Describes the users and roles that are previewed or have an expected state. A description copies all of
    /// their policies, so this stops once no response could hold them.
    private Optional<EditRejection> describe(List<Edit.OfAccess> edits, ExpectedState expected, AccessTable before) {
        var described = new HashSet<String>();
        long bytes = 0;
        for (var edit : edits) {
            boolean isNeeded = context.purpose() == EditContext.Purpose.PREVIEW
                    || expected.digests().containsKey(edit.resource());
            if (!isNeeded || !described.add(edit.resource())) continue;
            var difference = difference(edit, before, table());
            draft.describe(difference);
            bytes += Math.max(textBytes(difference.before()), textBytes(difference.after()));
            if (bytes > EditPlan.MAX_RESPONSE_BYTES)
                return Optional.of(Rejections.invalid("the policies of the edited users and roles exceed "
                        + EditPlan.MAX_RESPONSE_BYTES + " bytes: split the request"));
        }
        return Optional.empty();
    }

    private static long textBytes(SortedMap<String, String> values) {
        long bytes = 0;
        for (var each : values.entrySet())
            bytes += each.getKey().length() + each.getValue().length();
        return bytes;
    }

    private Optional<EditRejection> planOne(Edit.OfAccess edit) {
        var users = new UserEdits(context, draft);
        return switch (edit) {
            case Edit.CreateUser(var user) -> users.create(user);
            case Edit.AlterUser(var user) -> users.alter(user);
            case Edit.DeleteUser(var name) -> users.delete(name);
            case Edit.SetRoles(var name, var roles) -> setRoles(name, roles);
            case Edit.PutAcl(var entries) ->
                subjectFault(entries.user())
                        .or(() -> put(table().acl(entries.user()).with(entries)));
            case Edit.DeleteAcl(var name, var pattern, var ofDefaults) ->
                put(pattern.map(each -> table().acl(name).without(each, ofDefaults))
                        .orElseGet(() -> Acl.none(name)));
        };
    }

    private AccessTable table() {
        return draft.catalog().access();
    }

    /// Checks that the subject may have policies. A user must exist; a role is created by its first policy.
    private Optional<EditRejection> subjectFault(String name) {
        if (RoleName.isRole(name)) return levelFault().or(() -> roleFault(name));
        if (table().user(name) != null) return Optional.empty();
        return Optional.of(new EditRejection.NotFound(
                ResponseCode.NO_PERMISSION, "The subject of " + AclInfo.subjectOf(name) + " is not exist."));
    }

    private Optional<EditRejection> levelFault() {
        return context.level().rejection(FeatureLevel.ROLES, "user roles").map(Rejections::unsupported);
    }

    private Optional<EditRejection> roleFault(String name) {
        boolean isFull = table().acl(name).isEmpty() && table().allRoles().size() >= UserRules.MAX_ROLES;
        return isFull
                ? Optional.of(Rejections.invalid("the maximum of " + UserRules.MAX_ROLES + " roles is reached"))
                : UserRules.validateName(RoleName.of(name)).map(Rejections::invalid);
    }

    private Optional<EditRejection> put(Acl after) {
        int count = after.custom().size() + after.defaults().size();
        if (count > UserRules.MAX_POLICY_ENTRIES)
            return Optional.of(Rejections.invalid(AclInfo.subjectOf(after.user()) + " would have " + count
                    + " policy entries; the maximum is " + UserRules.MAX_POLICY_ENTRIES + ": use prefixes"));
        var before = table().acl(after.user());
        if (after.equals(before)) return Optional.empty();
        // A follower holds the old and the new policies at once, and the memory budget counts only one of them.
        if (StateSizes.acl(after) > Math.max(MAX_ACL_BYTES, StateSizes.acl(before)))
            return Optional.of(Rejections.invalid("the policies of " + AclInfo.subjectOf(after.user())
                    + " would exceed " + MAX_ACL_BYTES + " bytes: use address ranges"));
        if (draft.aclBytes() > MAX_ACL_BYTES)
            return Optional.of(Rejections.invalid(
                    "the edits rewrite more than " + MAX_ACL_BYTES + " bytes of policies: split the request"));
        draft.append(new StateChange.AclPut(after));
        return Optional.empty();
    }

    private Optional<EditRejection> setRoles(String name, List<String> roles) {
        var rejection = levelFault()
                .or(() -> table().user(name) == null ? Optional.of(UserEdits.NO_USER) : rolesFault(roles, table()));
        if (rejection.isEmpty() && !table().roles(name).equals(roles))
            draft.append(new StateChange.RolesGiven(new RolesOfUser(name, roles)));
        return rejection;
    }

    private static Optional<EditRejection> rolesFault(List<String> roles, AccessTable table) {
        if (roles.size() > UserRules.MAX_ROLES_OF_USER)
            return Optional.of(Rejections.invalid("a user can have at most " + UserRules.MAX_ROLES_OF_USER + " roles"));
        var known = table.allRoles();
        return roles.stream()
                .filter(role -> !known.contains(role))
                .findFirst()
                .map(role -> Rejections.invalid("role " + role + " does not exist; existing roles: " + known
                        + ". A role is created with its first policy"));
    }

    private static Difference.OfValues difference(Edit.OfAccess edit, AccessTable before, AccessTable after) {
        var values = values(after, edit.name());
        var was = before.user(edit.name());
        var now = after.user(edit.name());
        if (was != null && now != null && !was.sealedSecret().equals(now.sealedSecret())) values.put("secret", "new");
        return new Difference.OfValues(edit.resource(), values(before, edit.name()), values);
    }

    /// Returns the flags, roles and policies of a user or role, without the secret.
    private static SortedMap<String, String> values(AccessTable table, String name) {
        var values = new TreeMap<String, String>();
        var user = table.user(name);
        if (user != null) {
            values.put("super", Boolean.toString(user.isSuper()));
            values.put("enabled", Boolean.toString(user.isEnabled()));
            values.put("roles", String.join(",", table.roles(name)));
        }
        for (var entry : table.acl(name).custom()) values.put("policy " + entry.resource(), text(entry));
        for (var entry : table.acl(name).defaults()) values.put("default policy " + entry.resource(), text(entry));
        return values;
    }

    private static String text(PolicyEntry entry) {
        return entry.decision() + " " + entry.actions() + (entry.sources().isEmpty() ? "" : " from " + entry.sources());
    }
}
