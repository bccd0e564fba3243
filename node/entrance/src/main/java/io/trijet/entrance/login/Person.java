// SPDX-License-Identifier: Apache-2.0
package io.trijet.entrance.login;

import java.util.List;

/// A person authenticated by the provider. The name is for display only: permissions come from the roles.
///
/// `claim` says which claim of the token was read for the roles, and what it held.
public record Person(String name, List<String> roles, String claim) {
    public Person {
        roles = List.copyOf(roles);
    }

    /// Returns a sentence that lists the person's roles and their source, to explain a denial.
    public String explanation() {
        return (roles.isEmpty() ? "No role in this cluster" : "Roles " + Excerpt.of(roles)) + ": " + claim + ".";
    }
}
