// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import java.util.Optional;

/// A user of the cluster. `sealedSecret` is the secret as sealed by `UserSecrets`; the log holds it in no other form.
/// During a rotation the previous secret is also valid.
public record User(
        String name, String sealedSecret, boolean isSuper, boolean isEnabled, Optional<SecretRotation> rotation) {
    /// Creates a user with no secret rotation in progress.
    public User(String name, String sealedSecret, boolean isSuper, boolean isEnabled) {
        this(name, sealedSecret, isSuper, isEnabled, Optional.empty());
    }

    /// Returns a copy with a new secret. The current secret stays valid until `untilMillis`.
    public User rotated(String newSealed, long untilMillis) {
        return with(newSealed, Optional.of(new SecretRotation(sealedSecret, untilMillis, 0, 0)));
    }

    /// Returns a copy with only the newest secret, which ends any rotation.
    public User withOneSecret() {
        return with(sealedSecret, Optional.empty());
    }

    User with(SecretRotation changed) {
        return with(sealedSecret, Optional.of(changed));
    }

    private User with(String newSealed, Optional<SecretRotation> newRotation) {
        return new User(name, newSealed, isSuper, isEnabled, newRotation);
    }
}
