// SPDX-License-Identifier: Apache-2.0
package io.trijet.dispatch.access;

import io.trijet.shard.state.User;

/// The user that signed a request, and which of its secrets it used. `secretId` is a hash of the sealed secret: it
/// proves nothing, and only shows later whether that secret has been revoked.
public record Signer(String user, int secretId) {
    /// The signer of a request whose signature is not valid. No user has this name.
    static final Signer NOBODY = new Signer("", 0);

    static Signer of(User user, String sealedSecret) {
        return new Signer(user.name(), sealedSecret.hashCode());
    }

    /// Returns whether the user is enabled and still has the secret that was used to sign.
    boolean isValidFor(User current) {
        boolean isFormer = current.rotation()
                .filter(rotation -> equals(of(current, rotation.formerSealed())))
                .isPresent();
        return current.isEnabled() && (isFormer || equals(of(current, current.sealedSecret())));
    }
}
