// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The groups in the claim that `oidc-roles-claim` names, and a description of what was found there. Pure.
///
/// A claim that is missing, `null` or of another type gives no groups, and the description says which of these it is.
record RolesClaim(List<String> groups, String description) {
    /// A claim that is present in the token. Its value may be `null`.
    private record Found(@Nullable Object value) {}

    static RolesClaim read(String name, Map<String, ?> claims) {
        var found = find(name, claims);
        if (found.isEmpty()) return new RolesClaim(List.of(), whyMissing(name, claims));
        var claim = "the claim '" + name + "' ";
        // Some providers let users enter any email address.
        if (name.equals("email") && String.valueOf(claims.get("email_verified")).equals("false"))
            return new RolesClaim(List.of(), claim + "held an address that the provider has not verified");
        var value = found.get().value;
        if (value == null) return new RolesClaim(List.of(), claim + "was null");
        var values = value instanceof List<?> list ? list : List.of(value);
        var groups = values.stream()
                .filter(String.class::isInstance)
                .map(String.class::cast)
                .toList();
        if (groups.isEmpty() && !values.isEmpty())
            return new RolesClaim(groups, claim + "held no strings but " + Excerpt.of(String.valueOf(value)));
        return new RolesClaim(groups, claim + "held " + Excerpt.of(groups));
    }

    /// Looks up a claim by name. A dot either selects a member of a nested object, as in `realm_access.roles`, or
    /// is part of a name, as in `https://example.com/roles`. The recursion depth is bounded by the number of dots
    /// in the configured name.
    private static Optional<Found> find(String name, Map<?, ?> object) {
        for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
            if (!(object.get(name.substring(0, dot)) instanceof Map<?, ?> inner)) continue;
            var found = find(name.substring(dot + 1), inner);
            if (found.isPresent()) return found;
        }
        return object.containsKey(name) ? Optional.of(new Found(object.get(name))) : Optional.empty();
    }

    /// Explains why a claim is missing. `_claim_names` lists the claims that must be fetched from another source
    /// (OpenID Connect Core 5.6.2).
    private static String whyMissing(String name, Map<String, ?> claims) {
        if (claims.get("_claim_names") instanceof Map<?, ?> elsewhere && elsewhere.containsKey(name))
            return "the provider left the claim '" + name + "' out of the token, as Entra ID does above 200 groups;"
                    + " use app roles, or only the groups that are assigned to the application";
        return "the token had no claim '" + name + "' (oidc-roles-claim), only "
                + Excerpt.of(new TreeSet<>(claims.keySet()));
    }
}
