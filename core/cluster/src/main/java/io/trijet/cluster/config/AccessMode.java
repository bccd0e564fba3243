// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

/// Mode of access control: what happens to requests without permission.
public enum AccessMode {
    /// Permissions are not checked.
    DISABLED,
    /// Unauthorized requests are served and logged, to show what enforcement would reject.
    PERMISSIVE,
    /// Unauthorized requests are rejected.
    ENFORCING
}
