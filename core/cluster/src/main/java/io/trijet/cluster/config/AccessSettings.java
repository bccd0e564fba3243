// SPDX-License-Identifier: Apache-2.0
package io.trijet.cluster.config;

import io.trijet.protocol.access.Credentials;
import java.util.Optional;

/// Settings of users and permissions on one node.
///
/// `firstUser` becomes a super user as long as the cluster has none. With `isAudited` the node logs each request that
/// changes something other than messages and offsets.
public record AccessSettings(
        AccessMode mode, UserSecrets secrets, Optional<Credentials> firstUser, boolean isAudited, int maxUsers) {
    public AccessSettings {
        if (maxUsers < 1 || maxUsers > 100_000)
            throw new IllegalArgumentException("max-users must be 1 to 100000, was " + maxUsers);
    }

    public static AccessSettings disabled() {
        return new AccessSettings(AccessMode.DISABLED, UserSecrets.unsealed(), Optional.empty(), false, 10_000);
    }
}
