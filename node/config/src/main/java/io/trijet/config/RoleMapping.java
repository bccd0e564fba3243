// SPDX-License-Identifier: Apache-2.0
package io.trijet.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Maps the groups of an OpenID Connect provider to the cluster's roles (`oidc-role-mapping`).
///
/// Without entries, a group grants the role of the same name. With entries, only the listed groups grant roles, because
/// many providers let anyone create a group. The notation uses `->` and `;`, since LDAP group names contain `=` and
/// `,`.
public record RoleMapping(Map<String, List<String>> rolesByGroup) {
    private static final String FORM = "GROUP -> ROLE,ROLE; GROUP -> ROLE";
    /// A valid role name: printable ASCII without spaces or colons, as in `trijet acl`.
    private static final Pattern ROLE = Pattern.compile("[!-~&&[^:]]+");

    public RoleMapping {
        rolesByGroup = Map.copyOf(rolesByGroup);
    }

    /// Parses a mapping. Throws `IllegalArgumentException` with the expected form if it is malformed.
    public static RoleMapping parse(String text) {
        var rolesByGroup = new HashMap<String, List<String>>();
        for (var entry : text.split(";", -1)) {
            if (entry.isBlank()) continue;
            var sides = entry.split("->", -1);
            if (sides.length != 2 || sides[0].isBlank())
                throw new IllegalArgumentException("expected " + FORM + ", found '" + entry.strip() + "'");
            var roles = rolesByGroup.computeIfAbsent(withoutSlash(sides[0].strip()), _ -> new ArrayList<>());
            for (var role : sides[1].split(",", -1)) roles.add(checkedRole(role.strip()));
        }
        rolesByGroup.replaceAll((_, roles) -> List.copyOf(roles));
        return new RoleMapping(rolesByGroup);
    }

    private static String checkedRole(String role) {
        if (ROLE.matcher(role).matches()) return role;
        throw new IllegalArgumentException("expected " + FORM + ", but '" + role
                + "' is not a valid role name: use ASCII without spaces or colons");
    }

    /// Removes a leading slash, because Keycloak writes groups as paths such as `/operators`.
    private static String withoutSlash(String group) {
        return group.startsWith("/") ? group.substring(1) : group;
    }

    public boolean isEmpty() {
        return rolesByGroup.isEmpty();
    }

    /// Returns the distinct roles that the given groups grant.
    public List<String> roles(List<String> groups) {
        return groups.stream()
                .map(RoleMapping::withoutSlash)
                .flatMap(group -> (isEmpty() ? List.of(group) : rolesByGroup.getOrDefault(group, List.of())).stream())
                .distinct()
                .toList();
    }
}
