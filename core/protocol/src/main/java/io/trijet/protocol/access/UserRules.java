// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

import io.trijet.protocol.text.InvalidValue;
import java.util.Optional;

/// Validation rules for users and roles that apply in every cluster. Nodes enforce them, and `trijet apply` checks
/// files against them.
public final class UserRules {
    /// The maximum number of policy entries of one user or role.
    public static final int MAX_POLICY_ENTRIES = 1000;

    /// The maximum number of roles in a cluster.
    public static final int MAX_ROLES = 1000;

    /// The maximum number of roles of one user.
    public static final int MAX_ROLES_OF_USER = 32;

    private static final int MAX_NAME_CHARS = 128;
    private static final int MAX_SECRET_CHARS = 1024;

    private UserRules() {}

    /// Validates a user or role name.
    public static Optional<InvalidValue> validateName(String name) {
        boolean isName = !name.isEmpty()
                && name.length() <= MAX_NAME_CHARS
                && name.chars().allMatch(c -> c > ' ' && c < 127 && c != ':' && c != ',');
        return isName
                ? Optional.empty()
                : Optional.of(new InvalidValue("a user or role name must consist of 1 to " + MAX_NAME_CHARS
                        + " printable ASCII characters other than space, comma and colon"));
    }

    public static Optional<InvalidValue> validateSecret(String secret) {
        return secret.length() > MAX_SECRET_CHARS
                ? Optional.of(new InvalidValue("a password must have at most " + MAX_SECRET_CHARS + " characters"))
                : Optional.empty();
    }
}
