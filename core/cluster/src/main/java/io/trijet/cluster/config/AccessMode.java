// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

/// Mode of access control: what happens to requests without permission.
public enum AccessMode {
    /// Nothing is checked.
    DISABLED,
    /// They are served and logged: to see what would fail before it does.
    PERMISSIVE,
    /// They are rejected.
    ENFORCING
}
