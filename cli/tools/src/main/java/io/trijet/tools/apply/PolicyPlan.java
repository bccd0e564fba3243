// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.apply;

import io.trijet.protocol.access.Acl;
import io.trijet.protocol.access.Action;
import io.trijet.protocol.access.AddressRange;
import io.trijet.protocol.access.PolicyEntry;
import io.trijet.tools.apply.Change.Detail;
import io.trijet.tools.apply.Change.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The policies of users and roles that must be put or removed. Pure.
record PolicyPlan(List<Change> changes, List<Acl> puts, List<Removal> removals) {
    /// The removal of a user's or role's policy for one resource.
    record Removal(String user, String resource, boolean isDefault) {}

    private static final String POLICY = "policy";

    static PolicyPlan empty() {
        return new PolicyPlan(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /// Plans the policy changes of one user or role. Policies that the files omit are removed only if `prunes` is
    /// true.
    void compare(Acl before, WantedPolicies policies, boolean prunes) {
        var wanted = policies.after(before);
        var put = new Acl(
                wanted.user(),
                different(wanted.user(), before.custom(), wanted.custom()),
                different(wanted.user(), before.defaults(), wanted.defaults()));
        if (!put.isEmpty()) puts.add(put);
        if (!prunes) return;
        remove(wanted.user(), before.custom(), wanted.custom(), false);
        remove(wanted.user(), before.defaults(), wanted.defaults(), true);
    }

    private List<PolicyEntry> different(String user, List<PolicyEntry> before, List<PolicyEntry> wanted) {
        var different = new ArrayList<PolicyEntry>();
        for (var entry : wanted) {
            var old = of(entry, before);
            if (old.isPresent() && isSame(old.get(), entry)) continue;
            different.add(entry);
            changes.add(Change.of(
                    old.isEmpty() ? Kind.MAKE : Kind.CHANGE,
                    POLICY,
                    user + " " + entry.resource(),
                    List.of(new Detail("", old.map(PolicyPlan::describe).orElse(""), describe(entry)))));
        }
        return different;
    }

    private void remove(String user, List<PolicyEntry> before, List<PolicyEntry> wanted, boolean isDefault) {
        for (var entry : before) {
            if (of(entry, wanted).isPresent()) continue;
            var resource = entry.resource().toString();
            removals.add(new Removal(user, resource, isDefault));
            changes.add(Change.of(Kind.DELETE, POLICY, user + " " + resource, List.of()));
        }
    }

    /// Returns the element of `entries` that has the same resource as `entry`.
    private static Optional<PolicyEntry> of(PolicyEntry entry, List<PolicyEntry> entries) {
        return entries.stream()
                .filter(other -> other.resource().equals(entry.resource()))
                .findFirst();
    }

    /// Returns whether two entries have the same decision, actions and sources, ignoring order.
    private static boolean isSame(PolicyEntry one, PolicyEntry other) {
        return one.isAllowed() == other.isAllowed()
                && new HashSet<>(one.actions()).equals(new HashSet<>(other.actions()))
                && new HashSet<>(one.sources()).equals(new HashSet<>(other.sources()));
    }

    private static String describe(PolicyEntry entry) {
        var actions = entry.actions().stream().map(Action::text).collect(Collectors.joining(","));
        var sources = entry.sources().stream().map(AddressRange::toString).collect(Collectors.joining(","));
        return entry.decision().toLowerCase(Locale.ROOT) + " " + actions
                + (sources.isEmpty() ? "" : " from " + sources);
    }
}
