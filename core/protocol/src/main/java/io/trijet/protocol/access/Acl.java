// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// All policies of one user or role (RocketMQ: `Acl`).
///
/// `defaults` apply only to resources that no entry of `custom` matches. Within each list the entry with the most
/// specific resource decides, and there is one entry per resource. Access that no entry matches is denied.
public record Acl(String user, List<PolicyEntry> custom, List<PolicyEntry> defaults) {
    private static final Comparator<PolicyEntry> NARROWEST =
            Comparator.comparing(PolicyEntry::resource).thenComparing(PolicyEntry::isAllowed);

    public Acl {
        custom = List.copyOf(custom);
        defaults = List.copyOf(defaults);
    }

    /// Returns an empty ACL for the user.
    public static Acl none(String user) {
        return new Acl(user, List.of(), List.of());
    }

    /// Returns the entry that decides whether the user, connecting from `host`, may perform any of the actions on
    /// the resource.
    public Optional<PolicyEntry> decisive(Resource resource, Set<Action> anyOf, String host) {
        return narrowest(custom, resource, anyOf, host).or(() -> narrowest(defaults, resource, anyOf, host));
    }

    private static Optional<PolicyEntry> narrowest(
            List<PolicyEntry> entries, Resource resource, Set<Action> anyOf, String host) {
        return entries.stream()
                .filter(entry -> entry.matches(resource, anyOf, host))
                .min(NARROWEST);
    }

    /// Returns a copy with the entries of `changes`, each replacing any entry for the same resource.
    public Acl with(Acl changes) {
        return new Acl(user, replaced(custom, changes.custom), replaced(defaults, changes.defaults));
    }

    /// Returns the union of this ACL and `others`. Where entries conflict, the one with the more specific resource
    /// wins; for the same resource, a denial wins.
    public Acl and(Collection<Acl> others) {
        return new Acl(user, joined(custom, others, Acl::custom), joined(defaults, others, Acl::defaults));
    }

    private static List<PolicyEntry> joined(
            List<PolicyEntry> own, Collection<Acl> others, Function<Acl, List<PolicyEntry>> part) {
        var all = new ArrayList<>(own);
        for (var other : others) all.addAll(part.apply(other));
        return all;
    }

    private static List<PolicyEntry> replaced(List<PolicyEntry> entries, Collection<PolicyEntry> changes) {
        var latest = new LinkedHashMap<ResourcePattern, PolicyEntry>();
        for (var change : changes) latest.putLast(change.resource(), change);
        var left = new ArrayList<>(entries);
        left.removeIf(entry -> latest.containsKey(entry.resource()));
        left.addAll(latest.values());
        return left;
    }

    /// Returns a copy without the entry for `resource`. The entry is removed from the default policy if
    /// `ofDefaults` is set, and from the custom policy otherwise.
    public Acl without(ResourcePattern resource, boolean ofDefaults) {
        return new Acl(
                user, ofDefaults ? custom : left(custom, resource), ofDefaults ? left(defaults, resource) : defaults);
    }

    private static List<PolicyEntry> left(List<PolicyEntry> entries, ResourcePattern resource) {
        return entries.stream()
                .filter(entry -> !entry.resource().equals(resource))
                .toList();
    }

    public boolean isEmpty() {
        return custom.isEmpty() && defaults.isEmpty();
    }
}
