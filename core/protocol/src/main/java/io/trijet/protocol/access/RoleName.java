// SPDX-License-Identifier: Apache-2.0
package io.trijet.protocol.access;

/// Maps roles into the namespace of users: the policies of the subject `Role:developers` are those of the role. User
/// names cannot contain a colon.
public final class RoleName {
    private static final String PREFIX = "Role:";

    private RoleName() {}

    /// Returns whether the name has the prefix `Role:`, in any letter case.
    public static boolean isRole(String user) {
        return user.regionMatches(true, 0, PREFIX, 0, PREFIX.length()) && user.length() > PREFIX.length();
    }

    /// Strips the role prefix: `Role:developers` becomes `developers`.
    public static String of(String user) {
        return isRole(user) ? user.substring(PREFIX.length()) : user;
    }

    /// Adds the role prefix: `developers` becomes `Role:developers`.
    public static String asUser(String role) {
        return PREFIX + role;
    }
}
