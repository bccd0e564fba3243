// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.state;

import java.util.Optional;

/// A user of the cluster. `sealedSecret` is the secret as sealed by `UserSecrets`; the log holds it in no other form.
/// During a rotation the previous secret is also valid.
public record User(
        String name, String sealedSecret, boolean isSuper, boolean isEnabled, Optional<SecretRotation> rotation) {
    /// One with a single secret.
    public User(String name, String sealedSecret, boolean isSuper, boolean isEnabled) {
        this(name, sealedSecret, isSuper, isEnabled, Optional.empty());
    }

    /// With another secret; this one's stays valid until then.
    public User rotated(String newSealed, long untilMillis) {
        return with(newSealed, Optional.of(new SecretRotation(sealedSecret, untilMillis, 0, 0)));
    }

    /// With its newest secret only.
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
